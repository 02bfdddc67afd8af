/// Configuration keys and their values. Start with [Setting], with which a component declares each
/// of its keys; it reads them from [SettingValues]. The server merges the file, the environment and
/// the flags, and generates the reference page.
@NullMarked
package io.mainstay.common.setting;

import org.jspecify.annotations.NullMarked;
