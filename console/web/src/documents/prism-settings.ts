/** Prism reads this as it loads. Otherwise it would search the page for code, and replace it with HTML. */
Object.assign(globalThis, { Prism: { manual: true } });
