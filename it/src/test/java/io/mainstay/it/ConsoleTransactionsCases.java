package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.ReservedPorts;
import io.mainstay.transactions.client.TransactionClient;

import org.junit.jupiter.api.Test;

/// Tests the console's Transactions page.
abstract class ConsoleTransactionsCases extends ConsoleCases {

    /// A branch's service does not respond. An operator rolls the transaction back and marks the
    /// branch as done manually.
    @Test
    void stalledTransactionIsResolved() throws Exception {
        String nobody = "http://127.0.0.1:" + ReservedPorts.reserve();
        TransactionClient.to("http://127.0.0.1:" + node.dtmPort())
                .saga("order-<b>4711</b>")
                .step(nobody + "/take", nobody + "/put-back", "{}")
                .submit();
        browser.click("Transactions");
        browser.awaitText("tbody .status", "stalled");
        browser.click("order-<b>4711</b>");
        browser.awaitText("tbody .status", "no result");
        browser.click("Roll back…");
        browser.script(
                "document.querySelector('dialog [name=reason]').value = 'the customer called'");
        browser.click("Roll back");
        browser.awaitText("tbody td", "compensate");
        browser.awaitText("tbody .status", "no result");
        browser.click("Skip…");
        browser.script("document.querySelector('dialog [name=reason]').value = 'put back by hand'");
        browser.click("Skip");
        browser.awaitText(".details .status", "rolled back");
        browser.awaitText("tbody td", "put back by hand");
        assertThat(browser.errors()).isEmpty();
    }
}
