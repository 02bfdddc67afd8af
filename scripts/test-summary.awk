# Summarizes Surefire's XML reports: the ten slowest classes, the skipped tests by reason, and the failures.
# With -v lint=FILE it adds the checks that scripts/lint reported as skipped in that file.
# With -v tools=FILE it adds that report of the missing tools, if anything was skipped.

function attribute(name) {
    if (!match($0, " " name "=\"[^\"]*\"")) return ""
    return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}

function short_name(name) {
    sub(/^io\.mainstay\./, "", name)
    return name
}

function on_skipped(reason) {
    gsub(/&apos;/, "'", reason)
    gsub(/&quot;/, "\"", reason)
    sub(/^.*(TestAbortedException|Assumption failed): */, "", reason)
    sub(/^skipped: /, "", reason)
    if (reason ~ /mainstay\.long|--long/ && !long) {
        long_only++
    } else if (!((suite, reason) in seen)) {
        seen[suite, reason] = 1
        skipped[++skips] = suite ": " (reason == "" ? "no reason given" : reason)
    }
}

/^<testsuite / {
    suite = short_name(attribute("name"))
    time = attribute("time")
    gsub(/,/, "", time)
    names[++suites] = suite
    seconds[suites] = time + 0
    if (attribute("errors") + attribute("failures") > 0) failed[++failures] = suite
    # Surefire records no reason when an assumption fails in @BeforeAll.
    if (attribute("tests") == "0") on_skipped("the whole class; see what its @BeforeAll requires")
}

/^ *<testcase / { test = attribute("name") }

/^ *<(failure|error)[ >]/ && ++failed_tests[suite] <= 3 {
    message = attribute("message")
    gsub(/&#1[03];|&#9;/, " ", message)
    gsub(/&apos;/, "'", message)
    gsub(/&quot;/, "\"", message)
    details[suite] = details[suite] "\n    " test ": " attribute("type") ": " substr(message, 1, 400)
}

/^ *<skipped/ {
    reason = attribute("message")
    if (reason == "" && sub(/^.*<!\[CDATA\[/, "")) reason = $0
    on_skipped(reason)
}

END {
    print "\nSlowest test classes:"
    for (rank = 1; rank <= 10 && rank <= suites; rank++) {
        slowest = 1
        for (i = 2; i <= suites; i++) if (seconds[i] > seconds[slowest]) slowest = i
        printf "  %6.1f s  %s\n", seconds[slowest], names[slowest]
        seconds[slowest] = -1
    }
    if (suites == 0) print "  no test ran"

    while (lint != "" && (getline line < lint) > 0) if (sub(/^Skipped: /, "", line)) skipped[++skips] = line
    print "\nSkipped because a tool or another precondition is missing:"
    for (i = 1; i <= skips; i++) print "  " skipped[i]
    if (skips == 0) print "  nothing"
    while (skips > 0 && tools != "" && (getline line < tools) > 0) print line
    if (long_only > 0) print "\n" long_only " more tests run only with --long."

    if (failures > 0) print "\nFailed test classes:"
    for (i = 1; i <= failures; i++) print "  " failed[i] details[failed[i]]
}
