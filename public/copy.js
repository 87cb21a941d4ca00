// Gives each command on a page a Copy button.

const RESET_MILLIS = 2000;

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
