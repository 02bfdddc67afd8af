package io.mainstay.sale;

/// Counts the items that are left to order.
interface StockCounter {

    /// @return whether the order got an item
    boolean take(String order) throws InterruptedException;

    void giveBack(String order) throws InterruptedException;
}
