// Small real sites for the generators that teams use, set up as docs/embedding.md says.

/**
 * @typedef {object} Site
 * @property {string} name
 * @property {Record<string, string>} files
 * @property {string[]} command Builds the site into its folder `out`. The program is relative to the tools' folder.
 * @property {string} runbook The path of the page with the figures.
 * @property {string} themeSwitch A selector.
 */

export const SITE_TOOLS = [
  "vitepress@1.6.4", "react@19.2.0", "react-dom@19.2.0",
  // Later versions reject the options of this Docusaurus.
  "webpack@5.102.1",
  ...["core", "theme-classic", "plugin-content-docs"].map((name) => `@docusaurus/${name}@3.9.2`),
];
export const PYTHON_TOOLS = ["mkdocs==1.6.1", "mkdocs-material==9.6.22"];
/** What stands around the blocks. */
export const TEXTS = ["Before the figures.", "Step one.", "A list item.", "The last step."];

/**
 * @param {string} src The address of blocks.js.
 * @param {string} blocks
 * @param {string} mkdocsSettings
 * @returns {Site[]}
 */
export const describeSites = (src, blocks, mkdocsSettings) => {
  const script = { src, type: "module" };
  const pages = {
    "docs/index.md": "# Handbook\n\n[Open the runbook](runbook.md)\n",
    "docs/runbook.md": `# Runbook\n\n${TEXTS[0]}\n\n${blocks}\n## After\n\n${TEXTS[1]}\n\n- ${TEXTS[2]}\n\n${TEXTS[3]}\n`,
  };
  const palette = ["default", "slate"].map((scheme) => ({ scheme, toggle: { icon: "material/lightbulb", name: `Leave ${scheme}` } }));
  const material = { name: "material", font: false, features: ["navigation.instant"], palette };
  const docusaurus = {
    title: "Handbook", url: "http://127.0.0.1", baseUrl: "/", trailingSlash: true, scripts: [script],
    themes: ["@docusaurus/theme-classic"], plugins: [["@docusaurus/plugin-content-docs", { routeBasePath: "/" }]],
  };
  return [
    {
      name: "material",
      files: { ...pages, "mkdocs.yml": `site_name: Handbook\nsite_url: ADDRESS\ntheme: ${JSON.stringify(material)}\n${mkdocsSettings}` },
      command: ["python/bin/mkdocs", "--quiet", "build", "--site-dir", "out"],
      runbook: "runbook/",
      themeSwitch: "label[title='Leave default']",
    },
    {
      name: "vitepress",
      files: { ...pages, "docs/.vitepress/config.mjs": `export default ${JSON.stringify({ head: [["script", script]] })}` },
      command: ["node_modules/.bin/vitepress", "build", "docs", "--outDir", "out"],
      runbook: "runbook.html",
      themeSwitch: ".VPNavBarAppearance button",
    },
    {
      name: "docusaurus",
      files: { ...pages, "package.json": "{}", "docusaurus.config.js": `export default ${JSON.stringify(docusaurus)}` },
      command: ["node_modules/.bin/docusaurus", "build", "--no-minify", "--out-dir", "out"],
      runbook: "runbook/",
      themeSwitch: "button[aria-label^='Switch between']",
    },
  ];
};
