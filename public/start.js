// Shows the home page, which needs no program, or a page of the application, which loads when the first of them is
// opened. A file of its own, so that no page needs an inline script (Trunk.toml).
{
  const { js, wasm } = document.currentScript.dataset;
  const root = document.documentElement;
  const element = (id) => document.getElementById(id);
  const parsed = new Promise((done) => addEventListener("DOMContentLoaded", done, { once: true }));

  let home;
  let application;
  const start = () => (application ??= open());
  const open = async () => {
    const module = fetch(new URL(wasm, document.baseURI));
    const program = await import(new URL(js, document.baseURI));
    await parsed;
    await program.default({ module_or_path: module });
  };

  // Older links have three addresses for My cluster.
  const route = () => location.hash.split("?")[0].replace(/^#\/(live|doctor|ring)$/, "#/cluster");
  const isHome = () => /^#?\/?$/.test(route());
  const show = () => {
    root.dataset.page = isHome() ? "home" : "application";
    root.toggleAttribute("data-fills-screen", route() === "#/simulate");
    // Only one main part exists at a time, and a hidden figure does not run.
    if (home && isHome()) element("application").before(home);
    else home?.remove();
    if (isHome()) return;
    start().catch((error) => {
      element("boot").textContent = `This page does not start: ${error.message}. Reload it, or try a newer browser.`;
    });
  };
  const mark = () => {
    for (const link of document.querySelectorAll(".top nav a")) link.ariaCurrent = link.hash && link.hash === route() ? "page" : null;
  };
  // After a fault the program is stopped for good, and the page no longer responds. `link` leads to the moment that was shown last.
  const stopped = (link) => {
    const before = element("stopped");
    if (before && (before.dataset.link || !link)) return;
    before?.remove();
    const part = (name, text, more) => Object.assign(document.createElement(name), { textContent: text }, more);
    const address = link ? `#/simulate?${link}` : location.hash;
    const onward = part("a", link ? "Continue from there" : "Load it again", { href: address, className: "button primary" });
    onward.addEventListener("click", (event) => {
      event.preventDefault();
      history.replaceState(null, "", address);
      location.reload();
    });
    const kept = link ? "Your run isn\u2019t lost: the link leads to the moment that was shown last." : "What you did here isn\u2019t kept.";
    const box = part("dialog", "", { id: "stopped", role: "alertdialog", ariaLabel: "Ringside has stopped" });
    box.dataset.link = link ?? "";
    box.append(part("h2", "Ringside has stopped"), part("p", `This is a fault in the page. It says nothing about your cluster. ${kept}`), onward);
    document.body.append(box);
    box.showModal();
  };
  addEventListener("application-stopped", ({ detail }) => stopped(detail.get(window)));
  // An exception from a browser's own function also stops the program half-way.
  addEventListener("error", ({ error }) => {
    if (!error?.stack?.includes(wasm.split("/").at(-1))) return;
    dispatchEvent(new Event("application-stopped?")); // The program may still know the moment.
    stopped();
  });

  // A selector such as {app="api"}. JSON has a quote after its brace.
  const LABELS = /^\{\s*[a-z_]\w*\s*=[^\n]*$/i;
  // What only a log, a configuration, a ring or an address has. Anything else is words to search for.
  const EVIDENCE = /\n|\w=\S|[{}]|\d:\d\d:\d\d|^[\w.]+: \S+$|^\S*(:\d|:\/\/|\w\.\w|localhost|\/ring)\S*$/;
  const trace = async (labels, status) => {
    const figure = home.querySelector("ringside-figure");
    try {
      await figure.trace(labels);
      status.textContent = `In this simulated cluster, that stream goes to ${await figure.ask("copies")}.`;
      figure.scrollIntoView({ block: "nearest" });
    } catch (error) {
      element("home-refused").textContent = error.message ?? error;
    }
  };

  if (/[?&]embed=1(&|$)/.test(`${location.search}&${location.hash}`)) root.dataset.embedded = "";
  show();

  parsed.then(() => {
    home = element("home");
    show();
    mark();
    addEventListener("hashchange", () => {
      show();
      mark();
    });
    document.querySelector(".skip").addEventListener("click", (event) => {
      event.preventDefault();
      element(isHome() ? "home" : "main")?.focus();
    });
    home.querySelector("textarea").addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      event.target.form.requestSubmit();
    });
    home.querySelector("form").addEventListener("submit", async (event) => {
      event.preventDefault();
      const status = element("home-status");
      const text = element("home-paste").value.trim();
      status.textContent = element("home-refused").textContent = "";
      if (LABELS.test(text)) return trace(text, status);
      if (text && !EVIDENCE.test(text)) return dispatchEvent(new CustomEvent("site-search", { detail: text }));
      status.textContent = "Loading\u2026";
      await start().catch((error) => {
        status.textContent = `The page could not load: ${error.message}. Reload it.`;
        throw error;
      });
      status.textContent = "";
      dispatchEvent(new Event("check")); // The application recognises it and opens the right page.
    });
  });
}
