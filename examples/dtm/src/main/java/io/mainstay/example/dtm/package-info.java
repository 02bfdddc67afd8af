/// Money transfers with dtm's Java client. Start with [Transfers].
package io.mainstay.example.dtm;
