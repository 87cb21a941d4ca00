// Types of <ringside-figure>. docs/reference/figures.md explains each attribute, method and event.

/** What the element and the address of a frame can say. */
export interface RingsideAttributes {
  /** The text of a whole block, which can also have `mode`, `storage` and `step` lines. */
  block?: string;
  /** The step of a story that is shown, from 1. */
  step?: string;
  /** The size of your own cluster, from 1 to 1000. */
  ingesters?: string;
  /** A number, or names with commas between them. */
  zones?: string;
  "zone-awareness"?: "true" | "false";
  "replication-factor"?: string;
  /** Whether a pod keeps its disk when it is replaced. */
  volumes?: "true" | "false";
  /** Whether ingesters flush their log lines when they stop. */
  "flush-on-shutdown"?: "true" | "false";
  /** A pattern such as `loki-{zone}-{n}`. */
  names?: string;
  /** The address of a saved ring page. */
  ring?: string;
  /** What happens before readers see it, such as `kill ingester-1; wait 1m`. */
  do?: string;
  view?: "ring" | "pods" | "copies" | "messages" | "beliefs" | "wave" | "lanes" | "outage";
  /** A built-in scenario, or the address of a file saved by the simulator. */
  scenario?: string;
  /** A link shared from the simulator. */
  state?: string;
  seed?: string;
  /** The instant at which it begins, such as `2m30s`. */
  t?: string;
  /** Tokens of each ingester, from 1 to 512. */
  tokens?: string;
  /** The log stream that arrives, such as `{app="blog"}`. */
  stream?: string;
  /** Many streams in place of one, and which of them move; `modulo` adds `hash mod N` beside the ring. `pods` shows no stream and no tokens. */
  show?: "streams" | "modulo" | "pods";
  /** The pod whose view of the ring is shown. */
  observer?: string;
  /** The ingester whose next heartbeat is followed. */
  follow?: string;
  /** From 0.01 to 1000. */
  speed?: string;
  play?: "visible" | "click" | "loop";
  controls?: "full" | "few" | "time" | "none";
  caption?: string;
  /** What the sentence below the ring says while nothing happens. */
  idle?: string;
  /** What the reader can try. */
  hint?: string;
  /** What the run has to say, such as `queries fail` or `queries work in 2 steps`. */
  goal?: string;
  theme?: "light" | "dark";
  /** In pixels. */
  height?: string;
}

export interface Verdict {
  service: "works" | "works, no spare" | "fails";
  text: string;
}

/** Something that happened, in seconds since the start. */
export interface Happened {
  at: number;
  text: string;
}

export interface Snapshot {
  at: number;
  sentence: string;
  verdicts: Verdict[];
  facts: string[];
  /** The present moment as a link. */
  state: string | null;
  /** The ring as each side of the cluster sees it. `heartbeatAge` is in seconds. */
  rings: { pod: string | null; entries: { id: string; state: string; heartbeatAge: number; tokens: number }[] }[];
}

export interface RingsideEvents {
  ready: CustomEvent<{ at: number }>;
  milestone: CustomEvent<Happened>;
  verdict: CustomEvent<Verdict[]>;
  /** `steps` is how many things the reader did to the cluster. */
  goal: CustomEvent<Happened & { steps: number }>;
  step: CustomEvent<Happened & { step: number }>;
  error: CustomEvent<{ message: string }>;
}

/** A simulated Loki cluster. Its methods wait until it runs. */
export interface RingsideFigure extends HTMLElement {
  /** The present instant, in seconds since the start. */
  readonly currentTime: number;
  play(): Promise<void>;
  pause(): Promise<void>;
  seek(seconds: number): Promise<void>;
  /** Runs what `do` takes, or a command of a scenario: `{ kill: { pod: "ingester-1" } }`. */
  apply(command: string | Record<string, unknown>): Promise<void>;
  /** Runs until a condition holds, such as `push-fails`; `null` if it doesn't within an hour of virtual time. */
  until(condition: string): Promise<Happened | null>;
  /** Starts again, with the current attributes or with a scenario. */
  load(scenario?: string | object): Promise<void>;
  /** The run's answer to a question such as `queries`; `null` if there is no such pod. */
  ask(question: string): Promise<string | null>;
  /** Shows the path of another log stream. */
  trace(labels: string): Promise<void>;
  snapshot(): Promise<Snapshot | null>;

  addEventListener<Name extends keyof RingsideEvents>(
    type: Name,
    listener: (this: RingsideFigure, event: RingsideEvents[Name]) => unknown,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(
    type: string,
    listener: EventListenerOrEventListenerObject,
    options?: boolean | AddEventListenerOptions,
  ): void;
}

/** What a page sends to a frame. Its answer has the same `id`. */
export interface FrameRequest {
  ringside: 1;
  id?: string | number;
  do: "play" | "pause" | "seek" | "apply" | "until" | "load" | "snapshot" | "ask" | "theme";
  /** The argument of the method. */
  with?: unknown;
}

/** What a frame sends to its page. */
export type FrameMessage =
  | { ringside: 1; answer: string | number | null; value?: unknown; error?: string }
  | { ringside: 1; event: keyof RingsideEvents; detail: unknown }
  | { ringside: 1; height: number };

/** The attributes of `<ringside-answer>`. */
export interface RingsideAnswerAttributes {
  /** The name of a question of "What if", such as `lose-ingesters`. */
  question?: string;
  /** As in its link: `ingesters=12&lost=2`. */
  settings?: string;
  theme?: "light" | "dark";
  /** The address at which Ringside is hosted, unless the package was built for one. */
  site?: string;
}

/** An answer of "What if". `ringside-figure/answer` registers it. */
export interface RingsideAnswer extends HTMLElement {
  /** Updates the colours to those of the page. */
  restyle(): void;
}

declare global {
  interface HTMLElementTagNameMap {
    "ringside-figure": RingsideFigure;
    "ringside-answer": RingsideAnswer;
  }
}
