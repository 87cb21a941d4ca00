// A page as an author writes it with a bundler. TypeScript checks it against the types of the package.
import "ringside-figure/blocks";
import "ringside-figure/answer";
import type { Happened, RingsideAttributes, RingsideFigure } from "ringside-figure";

const attributes: RingsideAttributes = { scenario: "healthy-3", t: "1m", goal: "queries fail", hint: "Kill 2 ingesters." };
const figure: RingsideFigure = document.createElement("ringside-figure");
for (const [name, value] of Object.entries(attributes)) figure.setAttribute(name, value);
figure.addEventListener("goal", ({ detail }) => {
  const reached: Happened = detail;
  document.title = reached.text;
});
document.body.prepend(figure);

const answer = document.createElement("ringside-answer");
document.body.append(answer);
answer.restyle();
