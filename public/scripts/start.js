// Shows the home page, which needs no WASM module, or another route, whose module loads when it is first opened. A file
// of its own, so that no page needs an inline script (Trunk.toml).
{
  const script = document.currentScript;
  const { js, wasm } = script.dataset;
  const root = document.documentElement;
  const element = (id) => document.getElementById(id);
  const parsed = new Promise((done) => addEventListener("DOMContentLoaded", done, { once: true }));

  const MODULES = {
    cluster: { js, wasm, referrer: location.href },
    simulator: { js: "./ringside-simulator.js", wasm: "./ringside-simulator_bg.wasm", referrer: script.src },
  };

  window.ringsideAskRunner = async (request) => (await import("./workers.js")).askRunner(request);

  /** Makes files the tab's cluster, and opens their table. Returns why that failed, or an empty text. */
  const openTable = async (read, keepsPage) => {
    try {
      const box = await import("./file-box.js");
      // This page doesn't list the tab's earlier files, so they must not complete these.
      const address = await box.handOver({ ...(await read(box)), startsOver: true });
      if (keepsPage && window.open(address)) return "";
      // Back must not lead to an address that opens the table again.
      if (/[?&]sample=/.test(location.hash)) location.replace(address);
      else location.assign(address);
      await new Promise((done) => addEventListener("pageshow", done, { once: true }));
      return "";
    } catch (error) {
      return error.message.replace(/^these/, "These");
    }
  };
  window.ringsideOpenTable = (addition, keepsPage) => openTable(() => JSON.parse(addition), keepsPage);
  window.ringsideOpenFolder = ({ items }) => {
    const entries = [...items].flatMap((item) => item.webkitGetAsEntry() ?? []);
    if (entries.some((entry) => entry.isDirectory)) return openTable((box) => box.readDropped(entries));
  };

  let home;
  const start = (module) => (module.started ??= open(module).catch((error) => reopen(module, error)));
  // After a deploy, a cached page names files that are gone.
  const reopen = async (module, error) => {
    const { currentFiles } = await import("./modules.js");
    const [js, wasm] = await currentFiles([module.js, module.wasm], module.referrer);
    if (js === new URL(module.js, document.baseURI).href) throw error;
    // My cluster starts its worker from this address.
    if (module === MODULES.cluster) script.dataset.js = js;
    return open(Object.assign(module, { js, wasm }));
  };
  const open = async (module) => {
    const response = fetch(new URL(module.wasm, document.baseURI));
    // The program copies, and edits names in commands, with the same scripts as the other pages.
    const [glue, clipboard, names] = await Promise.all([import(new URL(module.js, document.baseURI)), import("./clipboard.js"), module === MODULES.cluster && import("./own-names.js")]);
    window.ringsideCopy = clipboard.writeToClipboard;
    if (names) window.ringsideNames = names;
    await parsed;
    await glue.default({ module_or_path: response });
    module.isRunning = true;
    if (module === MODULES.cluster && /[?&]sample=[^&]/.test(location.hash)) awaitExample();
  };

  const MAX_EXAMPLE_WAIT_MILLIS = 10_000;
  /**
   * Keeps the placeholder until a linked example has its verdict, or has failed. My cluster would otherwise show two
   * other layouts first.
   * @returns {void}
   */
  const awaitExample = () => {
    const reveal = () => {
      observer.disconnect();
      delete root.dataset.awaitsExample;
    };
    const check = () => {
      const outcomes = document.querySelectorAll("#verdict-word, #given-error, [data-testid=input-problem]");
      if (!document.querySelector(".cluster") || [...outcomes].some((outcome) => outcome.textContent.trim())) reveal();
    };
    const observer = new MutationObserver(check);
    observer.observe(element("application"), { subtree: true, childList: true, characterData: true });
    root.dataset.awaitsExample = "";
    setTimeout(reveal, MAX_EXAMPLE_WAIT_MILLIS);
    check();
  };

  const route = () => location.hash.split("?")[0];
  /** The routes of older links, which are all My cluster now, with what each adds to the query. */
  const MOVED_ROUTES = { live: [], doctor: [], ring: ["or=three-healthy"] };
  const followMove = () => {
    const [, name, query] = /^#\/*([a-z]+)\/*(?:\?(.*))?$/s.exec(location.hash) ?? [];
    if (!Object.hasOwn(MOVED_ROUTES, name)) return;
    const parts = [...MOVED_ROUTES[name], query].filter(Boolean);
    history.replaceState(history.state, "", `#/cluster${parts.length ? "?" : ""}${parts.join("&")}`);
  };
  // This listener comes first, so no other one sees an old route.
  addEventListener("hashchange", followMove);
  followMove();
  const isHome = () => /^#?\/?$/.test(route());
  const show = () => {
    root.dataset.page = isHome() ? "home" : "application";
    root.toggleAttribute("data-fills-screen", route() === "#/simulate");
    // Only one main part exists at a time, and a hidden figure does not run.
    if (home && isHome()) element("application").before(home);
    else home?.remove();
    if (isHome()) return;
    const module = /^#\/(simulate|drill)\/?$/.test(route()) ? MODULES.simulator : MODULES.cluster;
    showPlaceholder(module);
    start(module).then(
      () => currentModule === module && showPlaceholder(module),
      (error) => (element("boot").lastElementChild.textContent = `This page does not start: ${error.message}. Reload it, or try a newer browser.`),
    );
  };
  let currentModule;
  /** While a module loads, Simulate has a picture of its scenario, and My cluster a field that hands its text on. */
  const showPlaceholder = (module) => {
    currentModule = module;
    const [boot, still, label] = ["boot", "boot-still", "boot-field"].map(element);
    if (!boot) return;
    const [field, realField] = [label.lastElementChild, element("given")];
    if (module.isRunning && realField && !boot.hidden) {
      if (field.value) realField.value = field.value;
      if (field.value || document.activeElement === field) realField.focus();
      if (field.value) realField.form.requestSubmit();
      field.value = "";
    }
    boot.hidden = Boolean(module.isRunning);
    const query = location.hash.split("?")[1] ?? "scenario=six-ingesters";
    const scenario = route() === "#/simulate" && !boot.hidden && /(?:^|&)scenario=([a-z0-9-]+)(&|$)/.exec(query)?.[1];
    still.hidden = !scenario;
    still.onerror = () => (still.hidden = true);
    if (scenario) still.src = `figures/${scenario}${root.dataset.theme === "dark" ? "-dark" : ""}.svg`;
    label.hidden = location.hash !== "#/cluster";
  };
  const mark = () => {
    for (const link of document.querySelectorAll(".top nav a")) link.ariaCurrent = (link.hash ? link.hash === route() : link.id === "nav-learn" && route() === "#/drill") ? "page" : null;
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
    box.append(part("h2", "Ringside has stopped"), part("p", `This is a bug in Ringside. It says nothing about your cluster. ${kept}`), onward);
    document.body.append(box);
    box.showModal();
  };
  addEventListener("application-stopped", ({ detail }) => stopped(detail.get(window)));
  // An exception from a browser's own function also stops the program half-way.
  addEventListener("error", ({ error }) => {
    if (!Object.values(MODULES).some((module) => error?.stack?.includes(module.wasm.split("/").at(-1)))) return;
    dispatchEvent(new Event("application-stopped?")); // The program may still know the moment.
    stopped();
  });

  // A selector such as {app="api"}. JSON has a quote after its brace.
  const LABELS = /^\{\s*[a-z_]\w*\s*=[^\n]*$/i;
  // What only a log, a configuration, a ring or an address has. Anything else is words to search for.
  const EVIDENCE = /\n|\w=\S|[{}]|\d:\d\d:\d\d|^[\w.]+: \S+$|^\S*(:\d|:\/\/|\w\.\w|localhost|\/ring)\S*$/;
  // An essay explains these lines, which say nothing about the ring.
  const QUERY_STATS = /metrics\.go.*query_type|^\s*(metrics\.go)?$/;
  const MAX_ERROR_LENGTH = 2000;
  const REASON = /\serr(or)?=("(\\.|[^"\\])*"|.*)$/;
  /** One error may be wrapped, repeated, or followed by its reason. */
  const messageOf = (text) => [...new Set(text.split(/\s*\n\s*/))].join("\n").replace(REASON, "").trim().replace(/\s+/g, " ");
  const diagnose = async (status) => {
    status.textContent = "Loading\u2026";
    await start(MODULES.cluster).catch((error) => {
      status.textContent = `The page could not load: ${error.message}. Reload it.`;
      throw error;
    });
    status.textContent = "";
    dispatchEvent(new Event("check")); // The application recognises it and opens the right page.
  };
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
    home.addEventListener("dragover", (event) => event.dataTransfer.types.includes("Files") && event.preventDefault());
    home.addEventListener("drop", async (event) => {
      if (!event.dataTransfer.files.length) return;
      event.preventDefault();
      // The event's own list is emptied when it ends.
      const kept = new DataTransfer();
      for (const file of event.dataTransfer.files) kept.items.add(file);
      const checkFiles = () => void dispatchEvent(new CustomEvent("check-files", { detail: kept.files }));
      const opening = window.ringsideOpenFolder(event.dataTransfer) ?? start(MODULES.cluster).then(checkFiles, (error) => error.message);
      const [status, refusal] = ["home-status", "home-refused"].map(element);
      status.textContent = "Reading\u2026";
      status.scrollIntoView({ block: "nearest" });
      refusal.textContent = (await opening) ?? "";
      status.textContent = "";
    });
    home.addEventListener("input", () => element("home-results").replaceChildren());
    home.querySelector("textarea").addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      event.target.form.requestSubmit();
    });
    home.querySelector("form").addEventListener("submit", async (event) => {
      event.preventDefault();
      const status = element("home-status");
      const text = element("home-paste").value.trim();
      const results = element("home-results");
      status.textContent = element("home-refused").textContent = "";
      if (LABELS.test(text)) return trace(text, status);
      if (text && text.split("\n").every((line) => QUERY_STATS.test(line))) {
        return dispatchEvent(new CustomEvent("site-search", { detail: { text: "metrics.go query stats", results, status } }));
      }
      const message = text.length > MAX_ERROR_LENGTH ? text : messageOf(text);
      if (!message || EVIDENCE.test(message)) return diagnose(status);
      const ifUnknown = EVIDENCE.test(text) && (() => diagnose(status));
      dispatchEvent(new CustomEvent("site-search", { detail: { text: message, results, status, ifUnknown } }));
    });
  });
}
