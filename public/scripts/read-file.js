// Reads the files and folders that the reader has chosen or dropped.

/** @typedef {{name: string, open: () => Promise<Blob>}} Listed */
/** @typedef {{wanted: boolean[], skippedFolders: string[], maxEntries: number, maxFileBytes: number, maxTotalBytes: number}} Limits */

/** The limit for a cluster's files, as on the command line. */
const MAX_FILE_BYTES = 32 << 20;
const FILES_AT_ONCE = 64;

/**
 * Unlike `blob.text()`, this follows a byte order mark. Windows PowerShell saves a command's output in UTF-16.
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
const readText = (blob) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsText(blob);
  });

/**
 * Refuses a file that is over the limit, because its start may be valid and describe another cluster.
 * @param {File} file
 */
export const readFile = async (file) => {
  if (file.size > MAX_FILE_BYTES) throw new Error(`The file ${file.name} is larger than ${MAX_FILE_BYTES >> 20} MiB, which is the limit.`);
  return { name: file.name, text: await readText(file) };
};

/** @param {string} amount */
const tooMuch = (amount) => new Error(`This folder has more than ${amount}. Choose the folder that sets up Loki.`);

/**
 * @param {FileSystemEntry[]} roots
 * @param {Limits} limits
 */
const walk = async (roots, { skippedFolders, maxEntries }) => {
  const start = roots.length === 1 ? roots[0].fullPath.length + 1 : 1;
  const entries = [...roots];
  /** @type {Listed[]} */
  const listed = [];
  for (const entry of entries) {
    if (entry.isFile) {
      const open = () => new Promise((done, fail) => /** @type {FileSystemFileEntry} */ (entry).file(done, fail));
      listed.push({ name: entry.fullPath.slice(start), open });
    } else if (roots.includes(entry) || !skippedFolders.includes(entry.name)) {
      const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
      /** @type {() => Promise<FileSystemEntry[]>} */
      const next = () =>
        new Promise((done, fail) => reader.readEntries(done, fail)).catch((error) => {
          listed.push({ name: `${entry.fullPath.slice(start)}/`, open: () => Promise.reject(error) });
          return [];
        });
      for (let batch = await next(); batch.length; batch = await next()) {
        if (entries.push(...batch) > maxEntries) throw tooMuch(`${maxEntries} files`);
      }
    }
  }
  return listed;
};

/**
 * @param {File[]} files
 * @param {Limits} limits
 * @returns {Listed[]}
 */
const listChosen = (files, { skippedFolders, maxEntries }) => {
  const all = files.map((file) => ({ name: file.webkitRelativePath.replace(/^[^/]*\//, ""), open: async () => file }));
  const listed = all.filter(({ name }) => !name.split("/").slice(0, -1).some((folder) => skippedFolders.includes(folder)));
  if (listed.length > maxEntries) throw tooMuch(`${maxEntries} files`);
  return listed;
};

/**
 * Only opens the files whose names the finder wants.
 * @param {{dropped: FileSystemEntry[]} | {chosen: File[]}} folder
 * @param {(paths: string[]) => Promise<Limits>} select
 */
export const readFolder = async (folder, select) => {
  const limits = await select([]);
  const listed = "dropped" in folder ? await walk(folder.dropped, limits) : listChosen(folder.chosen, limits);
  listed.sort((a, b) => (a.name < b.name ? -1 : 1));
  const { wanted } = await select(listed.map(({ name }) => name));
  const candidates = listed.filter(({ name }, index) => wanted[index] || name.endsWith("/"));
  const others = listed.filter(({ name }, index) => !wanted[index] && !name.endsWith("/")).map(({ name }) => name);

  /** @type {string[]} */
  const unopened = [];
  let bytes = 0;
  const read = async (/** @type {Listed} */ { name, open }) => {
    const text = await open()
      .then((blob) => (blob.size > limits.maxFileBytes ? null : readText(blob)))
      .catch(() => null);
    if (text === null) unopened.push(name);
    bytes += text?.length ?? 0;
    return text === null ? [] : [{ name, text }];
  };
  const add = [];
  while (candidates.length) {
    add.push(...(await Promise.all(candidates.splice(0, FILES_AT_ONCE).map(read))).flat());
    if (bytes > limits.maxTotalBytes) throw tooMuch(`${limits.maxTotalBytes >> 20} MiB of configuration`);
  }
  return { add, others, unopened, isFolder: true };
};
