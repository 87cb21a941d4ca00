// Puts this site's address into the examples on a page, and gives each command a Copy button.

import { copy, selectText } from "./clipboard.js";

/** How the manual, the examples and the alert rules refer to the site. Without a slash, they mean its origin. */
const DEFAULT_ADDRESS = "http://localhost:8080";

/**
 * All pages that load this script are one folder below the root.
 * @param {string} text
 */
const withOwnAddress = (text) =>
  text.replaceAll(new RegExp(`${DEFAULT_ADDRESS}/?`, "g"), (address) =>
    address.endsWith("/") ? new URL("..", location.origin + location.pathname).href : location.origin,
  );

for (const code of document.querySelectorAll("code")) {
  if (code.textContent?.includes(DEFAULT_ADDRESS)) code.textContent = withOwnAddress(code.textContent);
}

for (const link of document.querySelectorAll("a")) {
  const name = link.getAttribute("href") ?? "";
  if (!/^loki-ring-\w+\.yaml$/.test(name)) continue;
  fetch(name)
    .then(async (response) => {
      const text = await response.text();
      if (text.includes(DEFAULT_ADDRESS)) Object.assign(link, { download: name, href: URL.createObjectURL(new Blob([withOwnAddress(text)])) });
    })
    // The link still leads to the file as it was built.
    .catch(() => {});
}

for (const code of document.querySelectorAll("pre > code[class^=language-]")) {
  const button = Object.assign(document.createElement("button"), { type: "button", className: "copy", textContent: "Copy", ariaLive: "polite" });
  button.addEventListener("click", () => copy(button, (code.textContent ?? "").trimEnd(), () => selectText(code)));
  code.before(button);
}
