package io.mainstay.server.command;

/// What a check of the doctor says.
///
/// @param id stable, for scripts and searches
/// @param fix what to do, empty if it is well
public record DoctorFinding(String id, Level level, String cause, String fix) {

    /// How bad it is; only [#BAD] changes the exit code.
    public enum Level {
        OK,
        WARN,
        BAD
    }

    static DoctorFinding ok(String id, String cause) {
        return new DoctorFinding(id, Level.OK, cause, "");
    }

    static DoctorFinding warn(String id, String cause, String fix) {
        return new DoctorFinding(id, Level.WARN, cause, fix);
    }

    static DoctorFinding bad(String id, String cause, String fix) {
        return new DoctorFinding(id, Level.BAD, cause, fix);
    }
}
