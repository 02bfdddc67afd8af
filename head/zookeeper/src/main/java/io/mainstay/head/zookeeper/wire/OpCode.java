package io.mainstay.head.zookeeper.wire;

/// The opcodes of ZooKeeper requests.
public final class OpCode {

    public static final int CREATE = 1;
    public static final int DELETE = 2;
    public static final int EXISTS = 3;
    public static final int GET_DATA = 4;
    public static final int SET_DATA = 5;
    public static final int GET_ACL = 6;
    public static final int SET_ACL = 7;
    public static final int GET_CHILDREN = 8;
    public static final int SYNC = 9;
    public static final int PING = 11;
    public static final int GET_CHILDREN_2 = 12;
    public static final int CHECK = 13;
    public static final int MULTI = 14;
    public static final int CREATE_2 = 15;
    public static final int RECONFIG = 16;
    public static final int CHECK_WATCHES = 17;
    public static final int REMOVE_WATCHES = 18;
    public static final int CREATE_CONTAINER = 19;
    public static final int CREATE_TTL = 21;
    public static final int MULTI_READ = 22;
    public static final int AUTH = 100;
    public static final int SET_WATCHES = 101;
    public static final int SASL = 102;
    public static final int GET_EPHEMERALS = 103;
    public static final int GET_ALL_CHILDREN_NUMBER = 104;
    public static final int SET_WATCHES_2 = 105;
    public static final int ADD_WATCH = 106;
    public static final int WHO_AM_I = 107;
    public static final int CREATE_SESSION = -10;
    public static final int CLOSE_SESSION = -11;

    /// Marks a failed operation in a multi response.
    public static final int ERROR = -1;

    private OpCode() {}

    /// Returns the four-letter abbreviation that ZooKeeper shows in connection stats.
    public static String abbreviation(int type) {
        return switch (type) {
            case 0 -> "NA";
            case CREATE, CREATE_2, CREATE_CONTAINER, CREATE_TTL -> "CREA";
            case DELETE -> "DELE";
            case EXISTS -> "EXIS";
            case GET_DATA -> "GETD";
            case SET_DATA -> "SETD";
            case GET_ACL -> "GETA";
            case SET_ACL -> "SETA";
            case GET_CHILDREN, GET_CHILDREN_2 -> "GETC";
            case SYNC -> "SYNC";
            case PING -> "PING";
            case MULTI -> "MULT";
            case MULTI_READ -> "MULR";
            case CREATE_SESSION -> "SESS";
            case CLOSE_SESSION -> "CLOS";
            case SET_WATCHES, SET_WATCHES_2 -> "SETW";
            default -> "OP" + type;
        };
    }
}
