import { deepEqual } from "node:assert/strict";
import { story } from "./person";
import { fields } from "./watch";

story("every text field that was shown has been given markup", null, async () => {
  deepEqual(
    [...fields.shown].filter((field) => !fields.marked.has(field)),
    [],
  );
});
