# Assigns test classes to areas. Reads scripts/test-areas and then the paths of the test sources,
# and prints the area, the module and the class name for each.

function matches(word, path, name) {
    if (word ~ /\/[A-Z]/) return index(path "$", "/" word "Test$")
    if (word ~ /^[A-Z]/) return index(name, word)
    return index(path, "/" word "/")
}

NR == FNR {
    if ($1 !~ /^#/) for (i = 2; i <= NF; i++) {
        words[++count] = $i
        areas[count] = $1
    }
    next
}

{
    sub(/^\.\//, "")
    sub(/\.java$/, "")
    split($0, parts, "/src/test/java/")
    name = class = parts[2]
    sub(/.*\//, "", name)
    gsub(/\//, ".", class)
    for (i = 1; i < count && !matches(words[i], parts[2], name); i++) continue
    print areas[i], parts[1], class
}
