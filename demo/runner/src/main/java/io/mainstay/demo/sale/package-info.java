/// `mainstay demo sale`: runs a flash sale on the services of `demo/sale`, with many buyers,
/// and kills processes midway. Start with [SaleDemo].
@NullMarked
package io.mainstay.demo.sale;

import org.jspecify.annotations.NullMarked;
