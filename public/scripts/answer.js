// @ts-nocheck
// <ringside-answer>: an answer of "What if" in any page. It stands in a frame, since only pages of its own site may start the
// workers that compute it. What is inside the element shows without JavaScript.

// A package names its own site here.
const SITE = new URL(".", import.meta.url).href;

/** Whether the text around an element is light, which means that the page is dark. */
const isOnDark = (element) => {
  // Painting the colour converts it from any notation.
  const brush = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  brush.fillStyle = getComputedStyle(element).color;
  brush.fillRect(0, 0, 1, 1);
  const [red, green, blue] = brush.getImageData(0, 0, 1, 1).data;
  return red * 0.3 + green * 0.6 + blue * 0.1 > 128;
};

class RingsideAnswer extends HTMLElement {
  static observedAttributes = ["question", "settings", "theme", "site"];

  #frame = Object.assign(document.createElement("iframe"), { loading: "lazy" });
  #look = new MutationObserver(() => this.restyle());

  constructor() {
    super();
    Object.assign(this.#frame.style, { display: "block", width: "100%", height: "700px", border: "0" });
    this.attachShadow({ mode: "open" }).append(this.#frame);
  }

  connectedCallback() {
    this.style.display ||= "block";
    addEventListener("message", this);
    // Pages change their colours with an attribute.
    for (const root of [document.documentElement, document.body]) this.#look.observe(root, { attributes: true });
    this.#open();
  }

  disconnectedCallback() {
    removeEventListener("message", this);
    this.#look.disconnect();
  }

  attributeChangedCallback(name) {
    if (!this.isConnected) return;
    if (name === "theme") this.restyle();
    else this.#open();
  }

  /** Its frame says how high it wants to be. */
  handleEvent({ data, source }) {
    if (source === this.#frame.contentWindow && data?.ringside === 1 && data.height) this.#frame.style.height = `${Number(data.height)}px`;
  }

  get #theme() {
    return this.getAttribute("theme") ?? (isOnDark(this) ? "dark" : "light");
  }

  /** Updates the colours to those of the page, unless the element has a `theme`. */
  restyle() {
    this.#frame.contentWindow?.postMessage({ ringside: 1, do: "theme", with: this.#theme }, "*");
  }

  #open() {
    const site = this.getAttribute("site") || SITE;
    if (!site || !/^https?:$/.test(new URL(site, document.baseURI).protocol)) {
      const textContent = "This answer does not load. Set the attribute `site` to the address at which Ringside is hosted.";
      this.shadowRoot.replaceChildren(Object.assign(document.createElement("p"), { textContent, role: "alert" }));
      return;
    }
    if (!this.#frame.isConnected) this.shadowRoot.replaceChildren(this.#frame);
    const page = new URL(`${site.replace(/\/$/, "")}/whatif/${this.getAttribute("question") ?? "lose-ingesters"}.html`, document.baseURI);
    page.search = new URLSearchParams([...new URLSearchParams(this.getAttribute("settings") ?? ""), ["embed", 1], ["theme", this.#theme]]);
    this.#frame.title = this.textContent.trim() || "What if: an answer about Loki's ring";
    this.#frame.src = page;
  }
}
if (!customElements.get("ringside-answer")) customElements.define("ringside-answer", RingsideAnswer);
