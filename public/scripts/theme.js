// The theme, and what else must be known before a page is painted. A file of its own, so that no page needs an inline script.
{
  const THEME = "ringside-theme";
  const root = document.documentElement;
  const system = matchMedia("(prefers-color-scheme: dark)");
  // In a frame on another page, the address says how this one looks.
  const address = new URLSearchParams(location.search);
  if (address.get("embed") === "1") root.dataset.embedded = address.get("only") ?? "";
  // What if is built with an example's answer, which mustn't show for another cluster. page-state.js takes over from here.
  if (/\/whatif\/[^/]*$/.test(location.pathname)) {
    const settings = [...address.keys()].filter((key) => !["embed", "theme", "only"].includes(key));
    try {
      const isOwn = settings.length ? String(settings) !== "example" : !("embedded" in root.dataset) && ["cluster", "files"].some((entry) => sessionStorage.getItem(`ringside-${entry}`));
      // upgrade.js keeps the reader's own fields in the history's state.
      if (isOwn || history.state?.plan) root.dataset.awaits = "cluster";
    } catch {
      // Without storage, the tab has no cluster.
    }
  }
  const stored = () => {
    try {
      return localStorage.getItem(THEME);
    } catch {
      return null; // Without storage, the system's theme applies.
    }
  };
  const choose = () => {
    const wanted = [address.get("theme"), stored()].find((theme) => ["dark", "light"].includes(theme));
    root.dataset.theme = wanted ?? (system.matches ? "dark" : "light");
  };
  const tell = () => {
    document.getElementById("theme-word").textContent = root.dataset.theme === "dark" ? "Light" : "Dark";
    dispatchEvent(new Event("theme"));
  };
  choose();
  addEventListener("DOMContentLoaded", () => {
    tell();
    addEventListener("beforeprint", () => {
      const onScreen = root.dataset.theme;
      root.dataset.theme = "light";
      addEventListener("afterprint", () => (root.dataset.theme = onScreen), { once: true });
    });
    system.addEventListener("change", () => {
      choose();
      tell();
    });
    document.getElementById("theme-switch").addEventListener("click", () => {
      root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
      try {
        localStorage.setItem(THEME, root.dataset.theme);
      } catch {
        // Without storage, it applies until the page is closed.
      }
      tell();
    });
  });
}
