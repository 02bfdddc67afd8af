package io.mainstay.lua.compiler;

import org.jspecify.annotations.Nullable;

/// Compiles expressions to instructions that leave their values on the stack.
final class LuaExpressionCompiler {

    private static final int UNARY_PRECEDENCE = 8;

    /// A compiled expression.
    ///
    /// @param source the instruction that produces its value
    /// @param isBare whether it has no parentheses around it
    record Operand(LuaInstruction source, boolean isBare) {
        Operand(LuaInstruction source) {
            this(source, true);
        }

        boolean is(LuaOpcode opcode) {
            return isBare && source.opcode == opcode;
        }

        boolean isMultiValued() {
            return is(LuaOpcode.CALL) || is(LuaOpcode.VARARGS);
        }
    }

    record OperandList(int count, Operand last) {}

    private record Operator(LuaOpcode opcode, int left, int right) {}

    private final LuaLexer lexer;
    private final PrototypeBuilder function;

    LuaExpressionCompiler(LuaLexer lexer, PrototypeBuilder function) {
        this.lexer = lexer;
        this.function = function;
    }

    Operand expression() {
        return binary(0);
    }

    OperandList list() {
        int count = 1;
        Operand last = expression();
        for (; lexer.accept(","); count++) {
            last = expression();
        }
        return new OperandList(count, last);
    }

    /// Compiles a list, padded or truncated to `wanted` values.
    void list(int wanted) {
        OperandList list = list();
        int count = list.count();
        if (count < wanted && list.last().isMultiValued()) {
            list.last().source().b = wanted - count + 1;
        } else if (count > wanted) {
            function.emit(LuaOpcode.POP, count - wanted);
        } else {
            nils(wanted - count);
        }
    }

    void nils(int count) {
        for (int i = 0; i < count; i++) {
            function.emit(LuaOpcode.CONSTANT);
        }
    }

    /// Emits an instruction that takes a list, with all values of its last expression.
    LuaInstruction consume(LuaOpcode opcode, OperandList list) {
        LuaInstruction consumer = function.emit(opcode, list.count());
        if (list.last().isMultiValued()) {
            list.last().source().b = LuaInstruction.ALL;
            consumer.takesOpenList = true;
            consumer.a--;
        }
        return consumer;
    }

    /// Compiles a name or a parenthesized expression, with the indexes and calls after it.
    Operand suffixed() {
        lexer.enterNested();
        Operand value = primary();
        while (true) {
            switch (lexer.kind()) {
                case "." -> value = member(LuaOpcode.GET_FIELD, value);
                case "[" -> value = index(value);
                case ":" -> value = call(member(LuaOpcode.GET_METHOD, value));
                case "(", "{", LuaLexer.STRING -> value = call(value);
                default -> {
                    lexer.leaveNested();
                    return value;
                }
            }
        }
    }

    /// Compiles a dot or colon and the name after it.
    Operand member(LuaOpcode opcode, Operand table) {
        lexer.next();
        String name = lexer.name();
        return new Operand(function.emit(opcode).with(name).reading(table.source()));
    }

    private Operand primary() {
        if (lexer.isAt(LuaLexer.NAME)) {
            return new Operand(function.emitRead(lexer.name()));
        }
        int line = lexer.line();
        if (!lexer.accept("(")) {
            throw lexer.error("unexpected symbol");
        }
        Operand inner = expression();
        lexer.expectClosing(")", "(", line);
        return new Operand(inner.source(), false);
    }

    private Operand index(Operand table) {
        lexer.next();
        Operand key = expression();
        lexer.expect("]");
        LuaInstruction read;
        if (key.is(LuaOpcode.CONSTANT)) {
            function.removeLast();
            read = function.emit(LuaOpcode.GET_FIELD).with(key.source().constant);
        } else {
            read = function.emit(LuaOpcode.GET_INDEX);
        }
        return new Operand(read.reading(table.source()));
    }

    private Operand call(Operand callee) {
        int line = lexer.line();
        LuaInstruction call;
        if (lexer.isAt("(")) {
            if (line != lexer.previousLine()) {
                throw lexer.error("ambiguous syntax (function call x new statement)");
            }
            lexer.next();
            call =
                    lexer.isAt(")")
                            ? function.emit(LuaOpcode.CALL)
                            : consume(LuaOpcode.CALL, list());
            lexer.expectClosing(")", "(", line);
        } else if (lexer.isAt("{") || lexer.isAt(LuaLexer.STRING)) {
            simple();
            call = function.emit(LuaOpcode.CALL, 1);
        } else {
            throw lexer.error("function arguments expected");
        }
        if (callee.is(LuaOpcode.GET_METHOD)) {
            call.a++;
        }
        call.b = 1;
        call.line = line;
        return new Operand(call.reading(callee.source()));
    }

    private Operand binary(int precedence) {
        lexer.enterNested();
        Operand left = unary();
        for (Operator operator = operator();
                operator != null && operator.left() > precedence;
                operator = operator()) {
            lexer.next();
            LuaOpcode opcode = operator.opcode();
            if (opcode == LuaOpcode.AND || opcode == LuaOpcode.OR) {
                left = new Operand(function.emit(opcode));
                binary(operator.right());
                left.source().b = function.here();
            } else {
                left = combine(opcode, left, binary(operator.right()));
            }
        }
        lexer.leaveNested();
        return left;
    }

    private Operand combine(LuaOpcode opcode, Operand left, Operand right) {
        if (opcode != LuaOpcode.CONCAT || !right.is(LuaOpcode.CONCAT)) {
            return new Operand(function.emit(opcode, 2).reading(left.source(), right.source()));
        }
        // One instruction joins a whole chain, which copies each byte once.
        LuaInstruction concat = right.source();
        @Nullable LuaInstruction[] operands = new LuaInstruction[concat.a + 1];
        operands[0] = left.source();
        System.arraycopy(concat.operands, 0, operands, 1, concat.a++);
        concat.operands = operands;
        return right;
    }

    private @Nullable Operator operator() {
        return switch (lexer.kind()) {
            case "or" -> new Operator(LuaOpcode.OR, 1, 1);
            case "and" -> new Operator(LuaOpcode.AND, 2, 2);
            case "==" -> new Operator(LuaOpcode.EQUAL, 3, 3);
            case "~=" -> new Operator(LuaOpcode.NOT_EQUAL, 3, 3);
            case "<" -> new Operator(LuaOpcode.LESS, 3, 3);
            case "<=" -> new Operator(LuaOpcode.LESS_EQUAL, 3, 3);
            case ">" -> new Operator(LuaOpcode.GREATER, 3, 3);
            case ">=" -> new Operator(LuaOpcode.GREATER_EQUAL, 3, 3);
            case ".." -> new Operator(LuaOpcode.CONCAT, 5, 4);
            case "+" -> new Operator(LuaOpcode.ADD, 6, 6);
            case "-" -> new Operator(LuaOpcode.SUBTRACT, 6, 6);
            case "*" -> new Operator(LuaOpcode.MULTIPLY, 7, 7);
            case "/" -> new Operator(LuaOpcode.DIVIDE, 7, 7);
            case "%" -> new Operator(LuaOpcode.MODULO, 7, 7);
            case "^" -> new Operator(LuaOpcode.POWER, 10, 9);
            default -> null;
        };
    }

    private Operand unary() {
        LuaOpcode opcode =
                switch (lexer.kind()) {
                    case "not" -> LuaOpcode.NOT;
                    case "-" -> LuaOpcode.NEGATE;
                    case "#" -> LuaOpcode.LENGTH;
                    default -> null;
                };
        if (opcode == null) {
            return simple();
        }
        lexer.next();
        Operand operand = binary(UNARY_PRECEDENCE);
        return new Operand(function.emit(opcode).reading(operand.source()));
    }

    private Operand simple() {
        return switch (lexer.kind()) {
            case LuaLexer.NUMBER, LuaLexer.STRING -> constant(lexer.next());
            case "true", "false" -> constant(lexer.next().equals("true"));
            case "nil" -> {
                lexer.next();
                yield constant(null);
            }
            case "..." -> varargs();
            case "{" -> table();
            case "function" -> {
                lexer.next();
                yield new Operand(LuaCompiler.closure(lexer, function, false, lexer.line()));
            }
            default -> suffixed();
        };
    }

    private Operand constant(@Nullable Object value) {
        return new Operand(function.emit(LuaOpcode.CONSTANT).with(value));
    }

    private Operand varargs() {
        if (!function.isVararg) {
            throw lexer.error("cannot use '...' outside a vararg function");
        }
        lexer.next();
        function.needsArgTable = false;
        LuaInstruction varargs = function.emit(LuaOpcode.VARARGS);
        varargs.b = 1;
        return new Operand(varargs);
    }

    private Operand table() {
        lexer.enterNested();
        int line = lexer.line();
        lexer.next();
        LuaInstruction table = function.emit(LuaOpcode.NEW_TABLE);
        int items = 0;
        for (boolean more = true; more && !lexer.isAt("}"); ) {
            boolean keyed = key();
            Operand value = expression();
            more = lexer.accept(",") || lexer.accept(";");
            if (keyed) {
                function.emit(LuaOpcode.INIT_FIELD, items);
            } else if (lexer.isAt("}")) {
                consume(LuaOpcode.INIT_ITEM, new OperandList(1, value)).a = items;
            } else {
                function.emit(LuaOpcode.INIT_ITEM, items++);
            }
        }
        lexer.expectClosing("}", "{", line);
        lexer.leaveNested();
        return new Operand(table);
    }

    /// Compiles the key of a constructor's field, and returns whether there was one.
    private boolean key() {
        if (lexer.accept("[")) {
            expression();
            lexer.expect("]");
        } else if (lexer.isAt(LuaLexer.NAME) && lexer.isFollowedBy("=")) {
            constant(lexer.name());
        } else {
            return false;
        }
        lexer.expect("=");
        return true;
    }
}
