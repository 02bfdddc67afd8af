package io.mainstay.it.redis;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Generates the bodies of Lua functions from a grammar. They terminate, and avoid what Lua leaves
/// unspecified: the order of keys, the length of tables with holes, addresses and the sign of NaN.
/// They also avoid the constant -0, which the reference compiler confuses with 0.
final class RandomLuaScripts {

    private static final int MAX_DEPTH = 5;
    private static final Pattern SYMBOL = Pattern.compile("@(\\w+)@");

    /// A name and its alternatives, separated by `|`. The first alternative ends the recursion.
    private static final Map<String, List<String>> GRAMMAR =
            """
            body|local a, b, s, t = @int@, @int@, @text@, {} @stat@ @stat@ @stat@ return a, b, s, t|return @call@|return @call@
            stat|a = @num@|a, b = b, @num@|local b = @num@|s = (s .. @num@):sub(-9)|t[#t + 1] = @num@|t.x, a = @cond@, @num@
            stat|if @cond@ then @stat@ elseif @cond@ then @stat@ else @stat@ end|do @stat@ @stat@ end|table.remove(t, @int@)
            stat|for a = @int@, @int@, @step@ do @stat@ if @cond@ then break end @stat@ end|table.insert(t, 1, @num@)
            stat|for a, s in ipairs{@text@, @text@} do @stat@ end|local n = 0 repeat n = n + 1 do @stat@ end until n > 2 or @cond@
            stat|local function f(b, ...) @stat@ return b, ... end @stat@ b, a = f(@num@, f(@num@, 1))|table.sort(t)
            stat|t.e = {pcall(function() @stat@ assert(@cond@) @stat@ end)}|a = redis.call('incrby', 'counter', @int@) % 9
            stat|for b in coroutine.wrap(function() @stat@ coroutine.yield(@num@) @stat@ end) do @stat@ end
            num|a|b|@int@|#s|#t|(@num@ + @num@ * 3) % 97|@num@ - @num@|@num@ / 4|((@cond@) and @num@ or @num@)|math.floor(@num@)
            cond|a < b|@num@ >= @num@|@num@ ~= @num@|s <= @text@|not (@cond@)|@cond@ and @cond@|@cond@ or @cond@|t[@int@]|nil
            step|1|2|-1|-2.5
            int|1|0|2|3|5|9|-1|-2|-7
            real|@int@|0.5|2.5|-2.675|1e15|1e-5|123456.789|255|256|-129|65536|2^31|-2^31 - 1|2^53|1 / 3|99999.95|1e14|'0x10'
            text|'a'|''|'@chars@@chars@@chars@'|'@chars@@chars@@chars@@chars@@chars@@chars@'
            chars|a|b|ab|A|1|20| |(|)|.|-|%|e|\\n|\\200
            value|@real@|@text@|true|false|{}|{@value@, @value@}|{k = @value@}
            any|@value@|nil
            item|a|b|.|%a|%d|%S|%w|%p|%u|[ab]|[^a-c%d]|[%(-]|%.
            piece|@item@|@item@*|@item@+|@item@-|@item@?|(@piece@)|@piece@@piece@|@piece@@piece@|@rare@
            rare|()|%b()|%f[%w]|%1|$|^|[|(|)|%
            flag|||-|0|+|#| |-0
            size|||8|.0|.3|12.5|.17
            field|b|B|h|H|i3|I|l|L|f|d|s|c1|xB|>@field@|!4@field@
            json|1|-0.5e1|null|true|"a\\u00e4\\n"|[]|{}|[@json@, @json@]|{"k": @json@}|@json@@junk@|@junk@@json@
            junk| |,|]|"|\\|-|+|0|.|e|x|inf|:
            op|+|-|*|..|<|>=|==|and
            call|string.find(@text@, '@piece@', @int@)|string.match(@text@, '@piece@@piece@')|string.find(@text@, '@chars@', @int@, true)
            call|string.gsub(@text@, '@piece@', '<%1%0>')|string.gsub(@text@, '^@piece@', '@chars@', @int@)
            call|(function() local r = {} for x, y in string.gmatch(@text@, '@piece@') do r[#r + 1] = {x, y} end return r end)()
            call|string.sub(@text@, @int@, @int@), string.byte(@text@, @int@, @int@)|string.upper(@any@):reverse():rep(@int@):lower()
            call|string.format('%@flag@@size@f %@flag@@size@e %@size@g %+@size@G', @real@, @real@, @real@, @real@)
            call|string.format('%@flag@@size@d %@flag@@size@X %@flag@@size@o %-@size@s %q', @real@, @real@, @real@, @text@, @any@)
            call|tonumber(@text@), tonumber(@text@, 16), tostring(@real@ / 7), @real@ % 3|@any@ @op@ @any@
            call|math.ceil(@real@), math.fmod(@real@, 3), math.max(@real@, @real@), {math.modf(@real@)}, math.frexp(@any@)
            call|bit.bxor(@real@, @real@), bit.rshift(@real@, @int@), bit.rol(@real@, @int@), bit.tohex(@real@, @int@)
            call|struct.pack('@field@@field@', @real@, @real@)|struct.unpack('@field@@field@', @text@ .. 'abcdefgh\\0')|struct.size('@field@@field@')
            call|cjson.encode(@any@)|cjson.decode[=[@json@]=]|cmsgpack.pack(@any@, @any@)|cmsgpack.unpack(cmsgpack.pack(@any@):sub(1, @int@))
            call|table.concat({@value@, @text@, @real@}, @text@, @int@)|select(@int@, unpack({@any@, @any@}, @int@, @int@))
            """
                    .lines()
                    .map(line -> List.of(line.split("\\|", -1)))
                    .collect(
                            Collectors.groupingBy(
                                    List::getFirst,
                                    Collectors.flatMapping(
                                            rule -> rule.stream().skip(1), Collectors.toList())));

    private final Random random;

    RandomLuaScripts(long seed) {
        random = new Random(seed);
    }

    String next() {
        return expand("body", 0);
    }

    private String expand(String symbol, int depth) {
        List<String> choices = GRAMMAR.get(symbol);
        String choice = choices.get(depth > MAX_DEPTH ? 0 : random.nextInt(choices.size()));
        return SYMBOL.matcher(choice)
                .replaceAll(match -> Matcher.quoteReplacement(expand(match.group(1), depth + 1)));
    }
}
