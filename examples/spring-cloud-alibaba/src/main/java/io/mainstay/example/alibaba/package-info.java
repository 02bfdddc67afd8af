/// Discovery and live configuration with stock Spring Cloud Alibaba.
@NullMarked
package io.mainstay.example.alibaba;

import org.jspecify.annotations.NullMarked;
