/// A load generator that runs empty transactions as fast as the server accepts them. Start with
/// [EmptyTransactions].
package io.mainstay.example.transactions;
