package io.mainstay.lua.compiler;

import io.mainstay.lua.compiler.LuaExpressionCompiler.Operand;
import io.mainstay.lua.compiler.LuaExpressionCompiler.OperandList;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Compiles the statements of one function. The operand stack is empty between statements.
public final class LuaCompiler {

    private static final Set<String> BLOCK_ENDS =
            Set.of("end", "else", "elseif", "until", LuaLexer.EOF);
    private static final List<String> LOOP_STATE =
            List.of("(for generator)", "(for state)", "(for control)");

    private final LuaLexer lexer;
    private final PrototypeBuilder function;
    private final LuaExpressionCompiler expressions;

    /// The jumps out of each enclosing loop, innermost last.
    private final List<List<LuaInstruction>> loopExits = new ArrayList<>();

    private LuaCompiler(LuaLexer lexer, PrototypeBuilder function) {
        this.lexer = lexer;
        this.function = function;
        expressions = new LuaExpressionCompiler(lexer, function);
    }

    /// Compiles a chunk.
    ///
    /// @param source one character for each byte
    /// @param chunk the name in error messages
    /// @throws LuaSyntaxException if the source is invalid or exceeds a limit
    public static LuaPrototype compile(String source, String chunk) {
        LuaLexer lexer = new LuaLexer(source, chunk);
        PrototypeBuilder main = new PrototypeBuilder(lexer, null, 0);
        main.isVararg = true;
        new LuaCompiler(lexer, main).statements();
        lexer.expect(LuaLexer.EOF);
        return main.build();
    }

    /// Compiles the parameters and body of a nested function.
    static LuaInstruction closure(
            LuaLexer lexer, PrototypeBuilder parent, boolean isMethod, int line) {
        PrototypeBuilder nested = new PrototypeBuilder(lexer, parent, line);
        lexer.expect("(");
        if (isMethod) {
            nested.declare("self");
        }
        for (boolean more = !lexer.isAt(")"); more; more = !nested.isVararg && lexer.accept(",")) {
            if (lexer.isAt(LuaLexer.NAME)) {
                nested.declare(lexer.name());
            } else if (lexer.accept("...")) {
                nested.isVararg = true;
            } else {
                throw lexer.error("<name> or '...' expected");
            }
        }
        nested.parameters = nested.localCount();
        if (nested.isVararg) {
            nested.declare("arg");
            nested.needsArgTable = true;
        }
        lexer.expect(")");
        new LuaCompiler(lexer, nested).statements();
        lexer.expectClosing("end", "function", line);
        return parent.emit(LuaOpcode.CLOSURE).with(nested.build());
    }

    private void block() {
        int scope = function.localCount();
        statements();
        function.closeScope(scope);
    }

    private void statements() {
        lexer.enterNested();
        for (boolean last = false; !last && !BLOCK_ENDS.contains(lexer.kind()); lexer.accept(";")) {
            last = lexer.isAt("return") || lexer.isAt("break");
            lexer.enterNested();
            statement();
            lexer.leaveNested();
        }
        lexer.leaveNested();
    }

    private void statement() {
        int line = lexer.line();
        switch (lexer.kind()) {
            case "if" -> conditional(line);
            case "while", "repeat", "for" -> loop(line);
            case "do" -> doBlock("do", line);
            case "function" -> namedFunction(line);
            case "local" -> local();
            case "return" -> returnValues();
            case "break" -> {
                lexer.next();
                if (loopExits.isEmpty()) {
                    throw lexer.error("no loop to break");
                }
                loopExits.getLast().add(function.emit(LuaOpcode.JUMP));
            }
            default -> callOrAssignment();
        }
    }

    private void doBlock(String opening, int line) {
        lexer.expect("do");
        block();
        lexer.expectClosing("end", opening, line);
    }

    private LuaInstruction condition() {
        expressions.expression();
        return function.emit(LuaOpcode.JUMP_IF_FALSE);
    }

    private void conditional(int line) {
        List<LuaInstruction> exits = new ArrayList<>();
        do {
            lexer.next();
            LuaInstruction skip = condition();
            lexer.expect("then");
            block();
            if (!lexer.isAt("end")) {
                exits.add(function.emit(LuaOpcode.JUMP));
            }
            skip.b = function.here();
        } while (lexer.isAt("elseif"));
        if (lexer.accept("else")) {
            block();
        }
        lexer.expectClosing("end", "if", line);
        exits.forEach(exit -> exit.b = function.here());
    }

    private void loop(int line) {
        int scope = function.localCount();
        int start = function.here();
        loopExits.add(new ArrayList<>());
        String keyword = (String) lexer.next();
        if (keyword.equals("repeat")) {
            statements();
            lexer.expectClosing("until", keyword, line);
            condition().b = start;
        } else {
            if (keyword.equals("while")) {
                loopExits.getLast().add(condition());
            } else {
                String variable = lexer.name();
                start = lexer.accept("=") ? numericFor(variable) : genericFor(variable);
            }
            doBlock(keyword, line);
            function.emit(LuaOpcode.JUMP).b = start;
        }
        loopExits.removeLast().forEach(exit -> exit.b = function.here());
        function.closeScope(scope);
    }

    /// Compiles a loop's header, and returns the instruction that starts an iteration.
    private int numericFor(String variable) {
        expressions.expression();
        lexer.expect(",");
        expressions.expression();
        if (lexer.accept(",")) {
            expressions.expression();
        } else {
            function.emit(LuaOpcode.CONSTANT).with(1.0);
        }
        int slot = declare(LOOP_STATE);
        function.emit(LuaOpcode.FOR_PREPARE, slot);
        function.declare(variable);
        loopExits.getLast().add(function.emit(LuaOpcode.FOR_STEP, slot));
        return function.here() - 1;
    }

    private int genericFor(String first) {
        if (!lexer.isAt(",") && !lexer.isAt("in")) {
            throw lexer.error("'=' or 'in' expected");
        }
        List<String> variables = names(first);
        lexer.expect("in");
        expressions.list(LOOP_STATE.size());
        int slot = declare(LOOP_STATE);
        int start = function.here();
        LOOP_STATE.forEach(function::emitRead);
        function.emit(LuaOpcode.CALL, 2).b = variables.size();
        declare(variables);
        loopExits.getLast().add(function.emit(LuaOpcode.FOR_NEXT, slot));
        return start;
    }

    private List<String> names(String first) {
        List<String> names = new ArrayList<>(List.of(first));
        while (lexer.accept(",")) {
            names.add(lexer.name());
        }
        return names;
    }

    /// Declares variables with the values on the stack, and returns the first one's slot.
    private int declare(List<String> names) {
        int first = function.localCount();
        names.forEach(function::declare);
        for (int slot = function.localCount() - 1; slot >= first; slot--) {
            function.emit(LuaOpcode.NEW_LOCAL, slot);
        }
        return first;
    }

    private void local() {
        lexer.next();
        if (lexer.accept("function")) {
            expressions.nils(1);
            int slot = declare(List.of(lexer.name()));
            closure(lexer, function, false, lexer.line());
            function.emit(LuaOpcode.SET_LOCAL, slot);
            return;
        }
        List<String> names = names(lexer.name());
        if (lexer.accept("=")) {
            expressions.list(names.size());
        } else {
            expressions.nils(names.size());
        }
        declare(names);
    }

    private void namedFunction(int line) {
        lexer.next();
        Operand name = new Operand(function.emitRead(lexer.name()));
        boolean isMethod = false;
        while (!isMethod && (lexer.isAt(".") || lexer.isAt(":"))) {
            isMethod = lexer.isAt(":");
            name = expressions.member(LuaOpcode.GET_FIELD, name);
        }
        LuaInstruction target = target(name);
        closure(lexer, function, isMethod, line);
        store(List.of(target), line);
    }

    private void returnValues() {
        lexer.next();
        if (BLOCK_ENDS.contains(lexer.kind()) || lexer.isAt(";")) {
            function.emit(LuaOpcode.RETURN);
            return;
        }
        OperandList values = expressions.list();
        expressions.consume(LuaOpcode.RETURN, values);
        if (values.count() == 1 && values.last().is(LuaOpcode.CALL)) {
            values.last().source().opcode = LuaOpcode.TAIL_CALL;
        }
    }

    private void callOrAssignment() {
        Operand first = expressions.suffixed();
        if (first.is(LuaOpcode.CALL)) {
            first.source().b = 0;
            return;
        }
        List<LuaInstruction> targets = new ArrayList<>(List.of(target(first)));
        while (lexer.accept(",")) {
            targets.add(target(expressions.suffixed()));
        }
        lexer.expect("=");
        expressions.list(targets.size());
        store(targets, lexer.previousLine());
    }

    /// Takes back the read of a variable, and returns the matching write. The variable's table and
    /// key stay on the stack.
    private LuaInstruction target(Operand variable) {
        if (!variable.isBare()) {
            throw lexer.error("syntax error");
        }
        LuaInstruction write = function.removeLast();
        write.opcode =
                switch (write.opcode) {
                    case GET_LOCAL -> LuaOpcode.SET_LOCAL;
                    case GET_UPVALUE -> LuaOpcode.SET_UPVALUE;
                    case GET_GLOBAL -> LuaOpcode.SET_GLOBAL;
                    case GET_FIELD -> LuaOpcode.SET_FIELD;
                    case GET_INDEX -> LuaOpcode.SET_INDEX;
                    default -> throw lexer.error("syntax error");
                };
        return write;
    }

    /// Assigns from right to left. The stack holds all tables and keys, and then all values.
    private void store(List<LuaInstruction> targets, int line) {
        int tablesAndKeys = 0;
        for (int i = targets.size() - 1; i >= 0; i--) {
            LuaInstruction target = targets.get(i);
            int held =
                    switch (target.opcode) {
                        case SET_FIELD -> 1;
                        case SET_INDEX -> 2;
                        default -> 0;
                    };
            tablesAndKeys += held;
            LuaInstruction write =
                    function.emit(target.opcode, held == 0 ? target.a : i + tablesAndKeys);
            write.with(target.constant).reading(target.operands).line = line;
        }
        if (tablesAndKeys > 0) {
            function.emit(LuaOpcode.POP, tablesAndKeys);
        }
    }
}
