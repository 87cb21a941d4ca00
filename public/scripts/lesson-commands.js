// Makes the example names in a lesson's commands editable.

import { all } from "./dom.js";
import { addFields } from "./own-names.js";

const EXAMPLE_NAMES = /((?<=-n |\bns=|namespaces\/)loki\b|loki-write-0|OTHER_POD_IP)/;
const MEANINGS = { loki: { name: "NAMESPACE" }, "loki-write-0": { name: "POD" }, OTHER_POD_IP: { name: "OTHER_POD_IP", label: "Another pod’s IP address" } };
for (const code of all(document, "code.language-sh", HTMLElement)) addFields(code, EXAMPLE_NAMES, MEANINGS);
