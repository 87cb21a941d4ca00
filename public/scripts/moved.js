// The page of a former lesson: goes on to the new place of the section or figure that the address names.

import { all } from "./dom.js";

const links = all(document, "main a", HTMLAnchorElement);
const figure = new URLSearchParams(location.search).get("figure");
const link = links.find(({ dataset }) => dataset.figure === figure) ?? links.find(({ id }) => `#${id}` === location.hash) ?? links[0];
const address = new URL(link.href);
address.search = location.search;
location.replace(address);
