# Appends the result and its seconds to each line of scripts/test-classes, from Surefire's reports
# in the directory -v reports. A result is passed, failed, skipped (for a missing tool) or pending.

function exists(file,    line, status) {
    status = getline line < file
    close(file)
    return status >= 0
}

function result(area, class,    file, line, complete, failed, skipped, cases, nested) {
    file = reports "/TEST-" class ".xml"
    seconds = 0
    while ((getline line < file) > 0) {
        if (line ~ /^<testsuite / && match(line, / time="[0-9.]*"/)) seconds = substr(line, RSTART + 7) + 0
        if (line ~ /^ *<testcase /) cases++
        if (line ~ /^ *<testcase / && !index(line, " classname=\"" class "\"")) nested = 1
        if (line ~ /^ *<(failure|error)[ >]/) failed = 1
        # A test that a system property enables is run by hand, and is not part of any area.
        if (line ~ /^ *<skipped/ && line !~ /System property/) skipped = 1
        if (line ~ /^<\/testsuite>/) complete = 1
    }
    close(file)
    # Surefire writes the report after each nested class, so an interruption can leave a part of it.
    if (nested && exists(reports "/" area ".running")) complete = 0
    return !complete ? "pending" : failed ? "failed" : skipped || !cases ? "skipped" : "passed"
}

{
    outcome = result($1, $3)
    print $0, outcome, int(seconds + 0.5)
}
