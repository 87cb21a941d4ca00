// An error page that has an explainer.

import { one } from "./dom.js";
import { startExplainer } from "./explainer.js";

startExplainer(one(document, ".explainer", HTMLElement));
