# Assigns test classes to areas. Reads scripts/test-areas and then the paths of the test sources,
# and prints the area, the module and the class name for each. The area is "none" if there is none.

function tag_of(file, line, tag) {
    tag = ""
    while (tag == "" && (getline line < file) > 0) if (line ~ /^@Tag\("[a-z-]+"\)/) {
        split(line, quoted, "\"")
        tag = quoted[2]
    }
    close(file)
    return tag
}

function area_of_package(name) {
    while (sub(/\.[^.]*$/, "", name)) if (name in areas) return areas[name]
    return "none"
}

NR == FNR {
    if ($1 ~ /^[a-z]/) for (i = 3; $i != "|"; i++) areas["io.mainstay." $i] = $1
    next
}

{
    area = tag_of($0)
    sub(/^\.\//, "")
    sub(/\.java$/, "")
    split($0, parts, "/src/test/java/")
    class = parts[2]
    gsub(/\//, ".", class)
    print (area == "" ? area_of_package(class) : area), parts[1], class
}
