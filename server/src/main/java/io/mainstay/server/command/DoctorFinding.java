package io.mainstay.server.command;

/// The result of one `doctor` check.
///
/// @param id a stable identifier, for scripts and searches
/// @param fix the suggested action; empty if the check passed
public record DoctorFinding(String id, Level level, String cause, String fix) {

    /// The severity. Only [#BAD] changes the exit code.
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
