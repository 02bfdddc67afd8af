import { render } from "preact";
import "./style.css";
import { App } from "./app";
import { guardDrafts } from "./draft";
import { live } from "./live";
import { enableRowClicks } from "./row-clicks";
import { finishSingleSignOn } from "./single-sign-on";

async function start() {
  await finishSingleSignOn();
  live.start();
  enableRowClicks();
  guardDrafts();
  render(<App />, document.getElementById("page")!);
}

void start();
