// The page is static: it fetches the server time once, then counts down with the local clock.
const at = (id) => document.getElementById(id);
let sale;
let question;
let shift = 0;

async function ask(path, options) {
  const answer = await fetch(path, options);
  const body = await answer.json().catch(() => ({}));
  return { status: answer.status, body };
}

async function newQuestion() {
  question = (await ask("sale/question")).body;
  at("question").textContent = question.text;
}

function tick() {
  const left = sale.opensAtMs - (Date.now() + shift);
  const open = left <= 0;
  at("clock").textContent = open ? "It is open." : new Date(left + 999).toISOString().slice(11, 19);
  at("buy").disabled = !open;
  at("buy").textContent = open ? "Buy" : "Not yet";
  if (!open) {
    setTimeout(tick, Math.min(left, 250));
  }
}

async function follow(user, order) {
  const { body } = await ask("orders?" + new URLSearchParams({ order }), { headers: { "X-User": user } });
  at("said").textContent = { OPEN: "It is yours: pay now.", PAYING: "It is being paid…", PAID: "Paid. Thank you.", GONE: "It was not paid in time." }[body.state] ?? "You are in the queue…";
  if (body.state === "OPEN") {
    const pay = document.createElement("button");
    pay.textContent = "Pay";
    pay.id = "pay";
    pay.onclick = async () => {
      pay.disabled = true;
      await ask("payments", { method: "POST", headers: { "X-User": user, "Content-Type": "application/json" }, body: JSON.stringify({ order, card: "4000" }) });
      pay.remove();
      follow(user, order);
    };
    at("said").append(" ", pay);
  } else if (body.state !== "PAID" && body.state !== "GONE") {
    setTimeout(() => follow(user, order), 300);
  }
}

at("form").onsubmit = async (event) => {
  event.preventDefault();
  // HTTP headers allow only a limited character set.
  const user = encodeURIComponent(at("user").value);
  const way = await ask("sale/way?" + new URLSearchParams({ ticket: question.ticket, answer: at("answer").value }));
  if (way.status !== 200) {
    at("said").textContent = way.body.message ?? "That was not right.";
    await newQuestion();
    return;
  }
  const order = await ask(way.body.path, { method: "POST", headers: { "X-User": user } });
  if (order.status === 202) {
    at("buy").disabled = true;
    follow(user, order.body.order);
  } else {
    at("said").textContent = order.body.message ?? "Too many at once: try again.";
  }
};

(async () => {
  sale = (await ask("sale")).body;
  shift = sale.nowMs - Date.now();
  at("name").textContent = sale.product;
  await newQuestion();
  tick();
})();
