// Turns English text into the terms that the search compares.

const STOP_WORDS = new Set(
  `a about am an and any are as at be been being but by can could did do does for from get has have how i if in into is it its
  me my of on or our should so some than that the their them then there they this to was we were what when which who why will with would you your
  anyone anything help please issue question wonder whether trying want possible properly correctly using used use just also like
  happen happens mean means go goes going gets getting got although though even really actually seem seems way need needs these those
  again due during else everything something think thought very
  bug feature feat docs documentation clarify clarification regarding support option ability currently despite via etc
  loki lokis grafana msg err`.split(/\s+/),
);

/** Words that people use for the same thing. */
const SYNONYMS = `
  lose loose lost loss missing gap disappear
  data log line
  volume disk pvc persistence persistent emptydir
  pod instance node member replica ingester
  copy replica replication duplicate
  rf replication
  dead die died crash kill evicted unhealthy stale ghost
  forget forgotten autoforget remove delete unregister
  stop shutdown terminate exit
  restart rollout upgrade recreate redeploy reboot
  start startup boot
  stuck hang block never forever stay remain
  slow long
  uneven unbalanced imbalance balance skew overloaded hot busiest
  memory oom oomkilled ram
  push write ingestion
  query read search
  refuse reject fail
  zone az
  ha availability
  store storage bucket s3 gcs minio
  kvstore kv store
  gossip memberlist
  split partition apart
  firewall networkpolicy policy
  mesh istio linkerd sidecar
  client alloy promtail agent
  monolithic monolith singlebinary binary
  ssd simplescalable scalable
  microservices distributed
  scale autoscale hpa downscale shrink decommission
  migrate migration move switch
  different differ inconsistent
  inconsistent consistent intermittent sometimes random sporadic flaky
  required necessary mandatory
  versus vs difference
  write writer
  read reader querier
  node server machine host vm
  unregister deregister leave
  recover recovery restore
  corrupt corruption damaged
  several multiple horizontal
  repair sync resync backfill catch
  monitor alert metric
  config configuration setting
  ip address addr
  size capacity
  down outage unavailable unreachable
  1 one single
  2 two
  3 three
  kubernetes k8s`;

/**
 * Cuts off the endings of English words, so that "replicates" and "replication" become the same.
 * @param {string} word
 */
export const stem = (word) =>
  word
    .replace(/(...)i(es|ed|ness)$/, "$1y")
    .replace(/(..[^su])s$/, "$1")
    .replace(/(...)ation$/, "$1ate")
    .replace(/([aeiouy].*[^e])(ing|ed)$/, "$1")
    .replace(/(....)(ly|ment|ness|ure)$/, "$1")
    .replace(/(..)([bdgmnpt])\2$/, "$1$2")
    .replace(/(...)e$/, "$1");

/** Letters that are spelled out, as in R-A-T-E. */
const SPELLED = /\b[a-z](-[a-z]\b){2,}/g;
/** A digit in an address, a version or a pod's name, where it counts nothing. */
const INNER_DIGIT = /(?<=\w[.-])\d\b|\b\d(?=\.\d)/g;

/** The ending of a source file, as in metrics.go, which isn't the verb. */
const GO_ENDING = /(?<=\w)\.go\b/g;

/** The many ways to say that something doesn't happen. */
const NEGATION = /\b([a-z]+n['’]t|cannot|cant|wont|dont|doesnt|unable)\b/g;
/** @type {Record<string, string>} */
const ABBREVIATIONS = {
  "high availability": "ha",
  "highly available": "ha",
  "out of memory": "oom",
  "write ahead log": "wal",
  "key value": "kv",
  "persistent volume": "pvc",
  "disruption budget": "pdb",
  "loki 4": "v4",
};
const LONG_FORM = new RegExp(`\\b(${Object.keys(ABBREVIATIONS).join("|").replaceAll(" ", "[ -]")})s?\\b`, "g");

/**
 * A key such as `heartbeat_timeout` counts whole and in parts, and a phrase also counts as its abbreviation.
 * @param {string} text
 */
export const toTerms = (text) =>
  text
    .toLowerCase()
    .replace(NEGATION, "not")
    .replace(LONG_FORM, (whole, phrase) => `${whole} ${ABBREVIATIONS[phrase.replaceAll("-", " ")]}`)
    .replace(SPELLED, (letters) => `${letters.replaceAll("-", "_")} ${letters.replaceAll("-", "")}`)
    .replace(INNER_DIGIT, " ")
    .replace(GO_ENDING, "_go")
    .split(/[^\p{L}\p{N}_]+/u)
    .flatMap((word) => (word.includes("_") ? [word, ...word.split("_")] : word))
    .filter((word) => (word.length > 1 || /\d/.test(word)) && !STOP_WORDS.has(word))
    .map(stem);

const synonymGroups = SYNONYMS.split("\n").map(toTerms);

/** @param {string} term */
export const synonymsOf = (term) => synonymGroups.filter((group) => group.includes(term)).flat();
