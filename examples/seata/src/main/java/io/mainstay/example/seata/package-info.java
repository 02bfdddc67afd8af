/// Orders with Seata's unmodified Spring Boot starter. Start with [SeataOrders].
package io.mainstay.example.seata;
