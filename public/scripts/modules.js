// Loads the site's WASM modules. Their files have a hash in their names, and a deploy removes the old ones, while a browser may
// keep the script that names them for some minutes. ringside.js has the same in short, because it must work as a single file.

/**
 * The addresses that the host's current copy of `referrer` has in place of `files`. This also renews the cached copy.
 * @param {string[]} files
 * @param {string} referrer
 */
export const currentFiles = async (files, referrer) => {
  const source = await (await fetch(referrer, { cache: "reload" })).text();
  return files.map((file) => {
    const pattern = file.replace(/.*\//, "").replace(/-[0-9a-f]{8,16}/, "-[0-9a-f]{8,16}");
    return new URL(source.match(pattern)?.[0] ?? file, referrer).href;
  });
};

/**
 * Calls `load` with the addresses of `files`, and if that fails, once more with their current ones.
 * @template T
 * @param {string[]} files
 * @param {string} referrer The script that names them.
 * @param {(addresses: string[]) => Promise<T>} load
 */
export const withCurrentFiles = (files, referrer, load) =>
  load(files.map((file) => new URL(file, referrer).href)).catch(async () => load(await currentFiles(files, referrer)));

/** @param {string[]} addresses The script of a module, and its code. */
export const instantiate = async ([script, code]) => {
  const [module, response] = await Promise.all([import(script), fetch(code)]);
  await module.default({ module_or_path: response });
  return module;
};

/** @param {string} address */
export const compile = async (address) => {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address}: ${response.status} ${response.statusText}`);
  // Streaming needs this type, which not every file server sends.
  if (response.headers.get("content-type") === "application/wasm") return WebAssembly.compileStreaming(response);
  return WebAssembly.compile(await response.arrayBuffer());
};
