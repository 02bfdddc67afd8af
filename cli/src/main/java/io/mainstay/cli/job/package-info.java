/// `mainstay job`: manages scheduled jobs. Start with [JobCli].
@NullMarked
package io.mainstay.cli.job;

import org.jspecify.annotations.NullMarked;
