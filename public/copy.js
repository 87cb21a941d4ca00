// Puts this site's address into the examples on a page, and gives each command a Copy button.

const RESET_MILLIS = 2000;
/** How the manual and the alert rules refer to the site. */
const DEFAULT_ROOT = "http://localhost:8080/";

/**
 * All pages that load this script are one folder below the root.
 * @param {string} text
 */
const withOwnAddress = (text) => text.replaceAll(DEFAULT_ROOT, () => new URL("..", location.origin + location.pathname).href);

for (const code of document.querySelectorAll("code")) {
  if (code.textContent?.includes(DEFAULT_ROOT)) code.textContent = withOwnAddress(code.textContent);
}

for (const link of document.querySelectorAll("a")) {
  const name = link.getAttribute("href") ?? "";
  if (!/^loki-ring-\w+\.yaml$/.test(name)) continue;
  fetch(name)
    .then(async (response) => {
      const text = await response.text();
      if (text.includes(DEFAULT_ROOT)) Object.assign(link, { download: name, href: URL.createObjectURL(new Blob([withOwnAddress(text)])) });
    })
    // The link still leads to the file as it was built.
    .catch(() => {});
}

for (const code of document.querySelectorAll("pre > code[class^=language-]")) {
  const button = Object.assign(document.createElement("button"), { type: "button", className: "copy", textContent: "Copy", ariaLive: "polite" });
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText((code.textContent ?? "").trimEnd());
      button.textContent = "Copied";
    } catch {
      // Without https there is no clipboard, so the reader copies it.
      getSelection()?.selectAllChildren(code);
      button.textContent = "Selected";
    }
    setTimeout(() => (button.textContent = "Copy"), RESET_MILLIS);
  });
  code.before(button);
}
