/// What the comparisons with other servers share. Start at [io.mainstay.it.peer.ExpectedDifferences].
package io.mainstay.it.peer;
