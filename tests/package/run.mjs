// Installs the package as people do, builds a page with each tool, and lets its figures run in headless Chromium:
// `make test-package`. The blocks in docs/embedding.md become pages too. The argument is the package.

import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { dirname, extname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

import { describeSites, PYTHON_TOOLS, SITE_TOOLS, TEXTS } from "./sites.mjs";

const TOOLS = ["vite@8", "webpack@5", "webpack-cli@7", "esbuild@0.28", "typescript@7", "marked@16", "playwright-core@1"];
const TYPES = { ".css": "text/css", ".xml": "text/xml", ".html": "text/html", ".js": "text/javascript", ".json": "application/json", ".wasm": "application/wasm" };

const here = dirname(fileURLToPath(import.meta.url));
const root = resolve("target/package-test");
const run = (command, ...given) => execFileSync(command, given, { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
const tool = (name, ...given) => run(join(root, "node_modules/.bin", name), ...given);
const page = (folder, script) => {
  mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(join(root, folder, "index.html"), readFileSync(join(here, "index.html"), "utf8").replace("SCRIPT", script));
};

/** Serves a folder on a free port. Pages of other origins may read it, as CDNs allow. */
const serve = (folder) =>
  new Promise((done) => {
    const server = createServer((request, response) => {
      const path = new URL(request.url, "http://x").pathname.replace(/\/$/, "/index.html");
      try {
        const content = readFileSync(join(root, folder, path));
        response.writeHead(200, { "content-type": TYPES[extname(path)] ?? "text/plain", "access-control-allow-origin": "*" });
        response.end(content);
      } catch {
        response.writeHead(path === "/favicon.ico" ? 204 : 404).end();
      }
    });
    server.listen(0, "127.0.0.1", () => done(`http://127.0.0.1:${server.address().port}/`));
  });

rmSync(root, { recursive: true, force: true });
page(".", "/main.ts");
cpSync(join(here, "main.ts"), join(root, "main.ts"));
writeFileSync(join(root, "package.json"), JSON.stringify({ private: true, type: "module" }));
run("npm", "install", "--no-audit", "--no-fund", "--silent", ...TOOLS, resolve(process.argv[2]));

const { chromium } = createRequire(join(root, "x.js"))("playwright-core");
const browser = await chromium.launch({ executablePath: run("sh", "-c", "command -v chromium").toString().trim() });
let passed = 0;

/** Opens a page and tries it out. Its console must stay clean. */
const works = async (name, address, tryOut) => {
  const tab = await browser.newPage();
  tab.setDefaultTimeout(120_000);
  const faults = [];
  tab.on("console", (message) => message.type() === "error" && faults.push(message.text()));
  tab.on("pageerror", (error) => faults.push(error.message));
  try {
    await tab.goto(address);
    await tryOut(tab);
    if (faults.length > 0) throw new Error("the console isn't clean");
  } catch (error) {
    throw new Error(`${name}: ${error.message}\n${faults.join("\n")}`);
  }
  await tab.close();
  passed += 1;
  console.log(`${name}: the figures run`);
};

/** The program stays a file of its own, which pages load when a figure comes near the screen. */
const isLight = (folder) => {
  for (const file of readdirSync(join(root, folder), { recursive: true }).filter((name) => name.endsWith(".js"))) {
    const { size } = statSync(join(root, folder, file));
    if (size > 200_000) throw new Error(`${folder}/${file} has ${size} bytes: the program is inside`);
  }
};

/** The figure of a fenced block. */
const block = (tab) => tab.getByText("9 ingesters are running").first().waitFor();

/** The same, the figure that the page made reaches its goal, and its answer of "What if" finds its site. */
const goal = async (tab) => {
  await block(tab);
  await tab.getByText("Set the attribute `site`").waitFor();
  await tab.route("**/hosted/whatif/lose-ingesters.html?*", (route) => route.fulfill({ contentType: "text/html", body: "Hosted" }));
  await tab.locator("ringside-answer").evaluate((answer) => answer.setAttribute("site", "/hosted"));
  await tab.locator("ringside-answer").evaluate((answer) => answer.scrollIntoView());
  await tab.frameLocator("ringside-answer iframe").getByText("Hosted").waitFor();
  await tab.evaluate(() => scrollTo(0, 0));
  await tab.evaluate(async () => {
    const figure = document.querySelector("ringside-figure");
    for (const pod of ["loki-0", "loki-1"]) await figure.apply({ kill: { pod } });
  });
  await tab.waitForFunction(() => document.title === "queries fail");
};

/** The three blocks of the manual: a figure, a question that the run answers, and log lines with their meaning. */
const lesson = async (tab) => {
  await tab.locator("ringside-figure[goal]").evaluate((figure) => figure.scrollIntoView());
  await tab.getByText("Goal: queries fail.", { exact: true }).waitFor();
  await tab.locator("ol.ringside-made").evaluate((list) => list.scrollIntoView());
  await tab.locator("li", { hasText: "The fast-join" }).first().waitFor();
  await tab.locator("form.ringside-made label").first().click();
  await tab.locator("form.ringside-made button").click();
  await tab.getByText("You were right.").waitFor();
  await tab.getByText(/Goal reached.*: queries fail/).waitFor();
};

/** The page still has all its text, and the manual's blocks run in the page's theme. Its stories move nothing. */
const runbook = async (tab, theme) => {
  // Docusaurus replaces its code blocks when it takes over, and their figures start again.
  await tab.locator("html:not([data-has-hydrated=false])").waitFor();
  const stories = tab.locator("ringside-figure[data-kind=story]");
  const layout = () => stories.evaluateAll((all) => all.map((story) => `${story.offsetTop}+${story.offsetHeight}`).join());
  await stories.nth(2).waitFor();
  const before = await layout();
  for (const story of await stories.all()) {
    await story.evaluate((element) => element.scrollIntoView({ block: "center", behavior: "instant" }));
    await story.locator(`.story[data-theme=${theme}] #steps li:nth-child(3) button`).click();
    await story.locator("#verdicts").getByText("Pushes fail").waitFor();
  }
  if (before !== (await layout()) || !/^(\d+\+620,?){3}$/.test(before)) throw new Error(`the stories moved from ${before} to ${await layout()}`);
  const scrolled = await tab.evaluate(() => scrollY);
  await stories.last().locator("canvas").hover();
  await tab.mouse.wheel(0, -100);
  await tab.waitForFunction((from) => scrollY < from, scrolled);

  const figure = tab.locator("ringside-figure[zones]");
  await figure.evaluate((element) => element.scrollIntoView());
  await figure.locator(`.figure[data-theme=${theme}]`).waitFor();
  const answer = await figure.evaluate((element) => element.ask("state ingester-1"));
  if (answer !== "UNHEALTHY") throw new Error(`an ingester of the lost zone is ${answer}`);
  for (const text of TEXTS) await tab.getByText(text).waitFor();
};

try {
  tool("tsc", "--noEmit", "--strict", "--module", "esnext", "--moduleResolution", "bundler", "--target", "es2022", "--lib", "es2022,dom,dom.iterable", "main.ts");
  console.log("TypeScript: no errors");

  tool("vite", "build", "--base", "./", "--outDir", "vite");
  isLight("vite");
  await works("Vite, built", await serve("vite"), goal);

  const server = spawn(join(root, "node_modules/.bin/vite"), ["--host", "127.0.0.1", "--port", "0"], { cwd: root });
  try {
    const address = await new Promise((done) => {
      let said = "";
      server.stdout.on("data", (text) => {
        said += text.toString().replace(/\x1b\[\d+m/g, "");
        const found = said.match(/http:\/\/127\.0\.0\.1:\d+\//);
        if (found) done(found[0]);
      });
    });
    await works("Vite, while writing", address, goal);
  } finally {
    server.kill();
  }

  // These two take JavaScript; the types are checked already.
  tool("esbuild", "main.ts", "--outfile=main.js");
  page("webpack", "main.js");
  tool("webpack", "--mode", "production", "--entry", "./main.js", "-o", "webpack");
  isLight("webpack");
  await works("webpack", await serve("webpack"), goal);

  page("esbuild", "main.js");
  tool("esbuild", "main.ts", "--bundle", "--format=esm", "--minify", "--outfile=esbuild/main.js");
  await works("esbuild", await serve("esbuild"), goal);

  const packed = await serve("node_modules/ringside-figure");
  page("cdn", `${packed}blocks.js`);
  await works("From another host", await serve("cdn"), block);

  // As docs/embedding.md tells authors, word for word.
  const manual = ["docs/embedding.md", "docs/reference/figures.md"].map((page) => readFileSync(page, "utf8")).join("");
  const blocks = Array.from(manual.matchAll(/^````markdown\n(.*?)^````$/gms), ([, text]) => text).join("\n");
  mkdirSync(join(root, "handbook/docs"), { recursive: true });
  writeFileSync(join(root, "handbook/docs/index.md"), blocks);
  const html = tool("marked", "--input", "handbook/docs/index.md");
  // The element comes from two places, as it does while a site moves from one to the other.
  const script = ["ringside-figure/blocks.js", `${packed}ringside.js`].map((file) => `<script type="module" src="${file}"></script>`);
  cpSync(join(root, "node_modules/ringside-figure"), join(root, "plain/ringside-figure"), { recursive: true });
  writeFileSync(join(root, "plain/index.html"), `<!doctype html><title>Plain</title><link rel="icon" href="data:,">${html}${script.join("")}`);
  await works("Markdown and copied files", await serve("plain"), lesson);

  // The generators bring their own versions of the bundlers.
  mkdirSync(join(root, "sites"));
  run("npm", "install", "--no-audit", "--no-fund", "--silent", "--prefix", "sites", ...SITE_TOOLS);
  run("python3", "-m", "venv", "sites/python");
  run("sites/python/bin/pip", "install", "--quiet", "--no-compile", ...PYTHON_TOOLS);
  const [story] = blocks.match(/^```ringside\n.*?^```\n/ms);
  const settings = readFileSync("examples/embedding/mkdocs.yml", "utf8").replaceAll("http://localhost:8080/", packed);
  for (const site of describeSites(`${packed}blocks.js`, `${story}\n${story}\n${blocks}`, settings)) {
    const [cwd, address] = [join(root, "sites", site.name), await serve(`sites/${site.name}/out`)];
    for (const [name, text] of Object.entries(site.files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text.replace("ADDRESS", address));
    }
    execFileSync(join(root, "sites", site.command[0]), site.command.slice(1), { cwd, env: { ...process.env, NO_UPDATE_NOTIFIER: "1" } });
    await works(`${site.name}, loaded directly`, address + site.runbook, async (tab) => {
      await tab.waitForLoadState("networkidle");
      await runbook(tab, "light");
      await tab.pdf();
      const printed = await tab.locator("ringside-figure .printed svg").count();
      if (printed !== 9) throw new Error(`${printed} of 9 steps were printed`);
      await lesson(tab);
      await tab.locator(site.themeSwitch).click();
      await runbook(tab, "dark");
    });
    await works(`${site.name}, after navigation`, address, async (tab) => {
      await tab.waitForLoadState("networkidle");
      await tab.getByText("Open the runbook").click();
      await runbook(tab, "light");
      await tab.goBack();
      await tab.locator(".ringside-made").first().waitFor({ state: "detached" });
    });
  }
  console.log(`${passed} passed, 0 failed`);
} catch (error) {
  console.error(`${error.stdout ?? ""}${error.message}\n${passed} passed, 1 failed`);
  process.exitCode = 1;
} finally {
  await browser.close();
}
process.exit();
