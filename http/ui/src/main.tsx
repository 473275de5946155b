import { render } from "preact";
import "./style/index.css";
import { App } from "./shell/app";
import { applyTheme } from "./shell/theme";

applyTheme();
render(<App />, document.body);
