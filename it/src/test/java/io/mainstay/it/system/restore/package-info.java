/// Clients that keep running through a restore or a recovery. Start with [RestoreWitness].
package io.mainstay.it.system.restore;
