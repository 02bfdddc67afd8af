package io.mainstay.head.seata;

import io.mainstay.common.NumberedEnum;

/// Seata's branch types, which determine how a branch is rolled back. The numbers are Seata's.
enum SeataBranchType implements NumberedEnum {
    AT(0),
    TCC(1),
    SAGA(2),
    XA(3),
    /// A method with `@CompensationBusinessAction`, since Seata 2.3.
    SAGA_ANNOTATION(4);

    private final int number;

    SeataBranchType(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    static SeataBranchType of(int number) {
        SeataBranchType type = NumberedEnum.find(SeataBranchType.class, number);
        if (type == null) {
            throw new IllegalArgumentException("unknown branch type " + number);
        }
        return type;
    }
}
