package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaInstruction;
import io.mainstay.lua.compiler.LuaOpcode;
import io.mainstay.lua.compiler.LuaPrototype;
import io.mainstay.lua.runtime.LuaClosure.Upvalue;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/// Executes instructions. Operands stay on the stack until their instruction has finished, so that
/// [LuaBudget] finds them.
final class LuaInterpreter {

    /// The reference implementation stores a constructor's positional values in batches of this
    /// size, so they override explicit keys that follow them in the same batch.
    private static final int CONSTRUCTOR_BATCH = 50;

    private LuaInterpreter() {}

    /// Runs until the thread has returned to `caller`, or yields.
    static void run(LuaState lua, LuaThread thread, @Nullable LuaFrame caller) {
        while (thread.frame != caller && !thread.isYielding()) {
            runFrame(lua, thread, Objects.requireNonNull(thread.frame));
        }
    }

    /// Runs up to the frame's next call or return.
    private static void runFrame(LuaState lua, LuaThread thread, LuaFrame frame) {
        LuaClosure closure = Objects.requireNonNull(frame.closure);
        List<LuaInstruction> code = closure.prototype.code();
        LuaBudget budget = lua.budget();
        while (true) {
            budget.step(1);
            LuaInstruction instruction = code.get(frame.nextInstruction++);
            LuaOpcode opcode = instruction.opcode();
            int a = instruction.a();
            // A push or a metamethod may replace the array, so no case uses it after one.
            @Nullable Object[] stack = thread.stack;
            int last = thread.top - 1;
            int slot = frame.base + a;
            boolean jump = false;
            switch (opcode) {
                case CONSTANT -> thread.push(instruction.constant());
                case VARARGS -> {
                    thread.pushAll(frame.varargs);
                    thread.adjust(frame.varargs.length, instruction.b());
                }
                case CLOSURE ->
                        thread.push(newClosure(budget, instruction, closure, stack, frame.base));
                case POP -> thread.top -= a;
                case NEW_LOCAL -> stack[slot] = stack[--thread.top];
                case GET_LOCAL ->
                        thread.push(
                                stack[slot] instanceof Upvalue shared ? shared.value : stack[slot]);
                case SET_LOCAL -> {
                    if (stack[slot] instanceof Upvalue shared) {
                        shared.value = stack[--thread.top];
                    } else {
                        stack[slot] = stack[--thread.top];
                    }
                }
                case GET_UPVALUE -> thread.push(closure.upvalues[a].value);
                case SET_UPVALUE -> closure.upvalues[a].assign(lua, stack[--thread.top]);
                case GET_GLOBAL ->
                        thread.push(LuaOperators.index(lua, lua.globals(), instruction.constant()));
                case GET_FIELD ->
                        replace(
                                thread,
                                1,
                                LuaOperators.index(lua, stack[last], instruction.constant()));
                case GET_INDEX ->
                        replace(thread, 2, LuaOperators.index(lua, stack[last - 1], stack[last]));
                case SET_GLOBAL, SET_FIELD, SET_INDEX -> {
                    Object table = opcode == LuaOpcode.SET_GLOBAL ? lua.globals() : stack[last - a];
                    Object key =
                            opcode == LuaOpcode.SET_INDEX
                                    ? stack[last - a + 1]
                                    : instruction.constant();
                    LuaOperators.assign(lua, table, key, stack[last]);
                    thread.top--;
                }
                case GET_METHOD -> {
                    Object self = stack[last];
                    replace(thread, 1, LuaOperators.index(lua, self, instruction.constant()));
                    thread.push(self);
                }
                case NEW_TABLE -> {
                    LuaTable table = new LuaTable();
                    budget.allocateReachable(table.bytes());
                    thread.push(table);
                }
                case INIT_ITEM ->
                        initItems(
                                budget,
                                thread,
                                a,
                                instruction.takesOpenList() ? thread.openCount : 1);
                case INIT_FIELD -> initField(lua, thread, a);
                case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER -> {
                    if (stack[last - 1] instanceof Double x && stack[last] instanceof Double y) {
                        stack[last - 1] = LuaOperators.compute(budget, opcode, x, y);
                        thread.top = last;
                    } else {
                        replace(
                                thread,
                                2,
                                LuaOperators.arithmetic(lua, opcode, stack[last - 1], stack[last]));
                    }
                }
                case NEGATE ->
                        replace(
                                thread,
                                1,
                                LuaOperators.arithmetic(lua, opcode, stack[last], stack[last]));
                case NOT -> stack[last] = !LuaValues.isTrue(stack[last]);
                case LENGTH -> stack[last] = LuaOperators.length(lua, stack[last]);
                case CONCAT -> LuaOperators.concat(lua, thread, a);
                case EQUAL, NOT_EQUAL, LESS, LESS_EQUAL, GREATER, GREATER_EQUAL ->
                        replace(
                                thread,
                                2,
                                LuaOperators.compare(lua, opcode, stack[last - 1], stack[last]));
                case JUMP -> jump = true;
                case JUMP_IF_FALSE -> jump = !LuaValues.isTrue(stack[--thread.top]);
                case AND, OR -> {
                    jump = LuaValues.isTrue(stack[last]) == (opcode == LuaOpcode.OR);
                    thread.top -= jump ? 0 : 1;
                }
                case FOR_PREPARE -> prepareLoop(lua, stack, slot);
                case FOR_STEP -> jump = !advanceLoop(stack, slot);
                case FOR_NEXT -> {
                    stack[slot + 2] = stack[slot + 3];
                    jump = stack[slot + 3] == null;
                }
                case CALL -> {
                    thread.enter(last - count(thread, instruction), instruction.b());
                    return;
                }
                case TAIL_CALL -> {
                    thread.enterTail(last - count(thread, instruction), frame);
                    return;
                }
                case RETURN -> {
                    thread.leave(count(thread, instruction));
                    return;
                }
            }
            if (jump) {
                frame.nextInstruction = instruction.b();
            }
        }
    }

    /// Replaces the top `operands` values with a result.
    static void replace(LuaThread thread, int operands, @Nullable Object result) {
        thread.top -= operands;
        thread.stack[thread.top++] = result;
    }

    private static int count(LuaThread thread, LuaInstruction instruction) {
        return instruction.a() + (instruction.takesOpenList() ? thread.openCount : 0);
    }

    private static LuaClosure newClosure(
            LuaBudget budget,
            LuaInstruction instruction,
            LuaClosure parent,
            @Nullable Object[] stack,
            int base) {
        LuaClosure closure =
                new LuaClosure((LuaPrototype) Objects.requireNonNull(instruction.constant()));
        budget.allocateReachable(closure.bytes());
        for (int i = 0; i < closure.upvalues.length; i++) {
            LuaPrototype.Capture capture = closure.prototype.captures().get(i);
            if (capture.isSlot()) {
                int slot = base + capture.index();
                closure.upvalues[i] =
                        stack[slot] instanceof Upvalue shared ? shared : new Upvalue(stack[slot]);
                stack[slot] = closure.upvalues[i];
            } else {
                closure.upvalues[i] = parent.upvalues[capture.index()];
            }
        }
        return closure;
    }

    private static void initItems(LuaBudget budget, LuaThread thread, int earlier, int count) {
        thread.top -= count;
        LuaTable table = (LuaTable) Objects.requireNonNull(thread.stack[thread.top - 1]);
        long before = table.bytes();
        for (int i = 0; i < count; i++) {
            table.initItem(earlier + i + 1, thread.stack[thread.top + i]);
        }
        budget.allocateReachable(table.bytes() - before);
    }

    private static void initField(LuaState lua, LuaThread thread, int items) {
        Object key = thread.stack[thread.top - 2];
        boolean overridden =
                key instanceof Double number
                        && number == number.intValue()
                        && number <= items
                        && number > items - items % CONSTRUCTOR_BATCH;
        if (!overridden) {
            LuaOperators.assign(
                    lua, thread.stack[thread.top - 3], key, thread.stack[thread.top - 1]);
        }
        thread.top -= 2;
    }

    private static void prepareLoop(LuaState lua, @Nullable Object[] stack, int slot) {
        double start = loopNumber(lua, stack[slot], "initial value");
        stack[slot + 1] = loopNumber(lua, stack[slot + 1], "limit");
        double step = loopNumber(lua, stack[slot + 2], "step");
        stack[slot + 2] = step;
        stack[slot] = start - step;
    }

    private static double loopNumber(LuaState lua, @Nullable Object value, String role) {
        Double number = lua.toNumber(value);
        if (number == null) {
            throw lua.runtimeError("'for' " + role + " must be a number");
        }
        return number;
    }

    private static boolean advanceLoop(@Nullable Object[] stack, int slot) {
        double limit = (Double) Objects.requireNonNull(stack[slot + 1]);
        double step = (Double) Objects.requireNonNull(stack[slot + 2]);
        Double next = (Double) Objects.requireNonNull(stack[slot]) + step;
        stack[slot] = next;
        stack[slot + 3] = next;
        return step > 0 ? next <= limit : next >= limit;
    }
}
