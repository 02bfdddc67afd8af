import { render } from "preact";
import "./style.css";
import { App } from "./app";
import { live } from "./live";
import { enableRowClicks } from "./row-clicks";

live.start();
enableRowClicks();
render(<App />, document.getElementById("page")!);
