// A link can name a folded row, a section inside such a row, or a section or figure that has moved.

const followAnchor = () => {
  const target = document.getElementById(location.hash.slice(1));
  const row = target?.closest("details");
  if (row && !row.open) {
    row.open = true;
    target?.scrollIntoView();
  }
  if (target instanceof HTMLAnchorElement && "moved" in target.dataset) location.replace(target.href);
};
addEventListener("hashchange", followAnchor);
followAnchor();

const figure = new URLSearchParams(location.search).get("figure");
const newPage = figure && document.querySelector(`a[data-figure="${CSS.escape(figure)}"]`);
if (newPage instanceof HTMLAnchorElement) location.replace(newPage.href + location.search);
