// A link can name a folded row, or a section that has moved.

const followAnchor = () => {
  const target = document.getElementById(location.hash.slice(1));
  if (target instanceof HTMLDetailsElement) target.open = true;
  if (target instanceof HTMLAnchorElement && "moved" in target.dataset) location.replace(target.href);
};
addEventListener("hashchange", followAnchor);
followAnchor();
