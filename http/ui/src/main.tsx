import { render } from "preact";
import { App } from "./shell/app";
import { applyTheme } from "./state/theme";
import "./style/index.css";

applyTheme();
render(<App />, document.body);
