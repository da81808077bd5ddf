// Returns a sentence for each text of the page that a reader cannot see in full, also in the parts that are folded.
(() => {
  const tolerance = 1, phone = innerWidth < 700;
  const found = [];
  const report = (fault, text) => found.push(`${fault}: ${text.trim().slice(0, 60)}`);

  // The box of an SVG within another one is that of its content, so we take the rectangle that fills it.
  const boxOf = element => (element.matches("svg svg") ? element.querySelector("rect") : element).getBoundingClientRect();
  const scrolls = overflow => overflow === "auto" || overflow === "scroll";

  // Compares a line with each element around it, and returns the nearest element that scrolls.
  const checkBounds = (line, text) => {
    let scroller, scrolledSideways = false;
    for (let element = text.parentElement; element !== document.body; element = element.parentElement) {
      const style = getComputedStyle(element), box = boxOf(element);
      if (style.display === "inline" && !element.matches("svg")) continue;
      if (scrolls(style.overflowY)) scroller ??= element;
      scrolledSideways ||= phone && scrolls(style.overflowX); // a phone has no room for wide tables
      const tooWide = line.left < box.left - tolerance || line.right > box.right + tolerance;
      const tooHigh = line.top < box.top - tolerance || line.bottom > box.bottom + tolerance;
      if (tooWide && !scrolledSideways || tooHigh && !scroller && style.overflowY !== "visible") {
        report(`outside of ${element.localName}.${element.classList}`, text.data);
        break;
      }
    }
    return scroller;
  };

  const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 * tolerance &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > Math.min(a.height, b.height) / 3;

  const folded = [...document.querySelectorAll("details:not([open])")];
  folded.forEach(details => details.open = true);
  const lines = [], range = document.createRange();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text; text = texts.nextNode();) {
    if (!text.data.trim() || text.parentElement.closest(".unseen, .skip")) continue; // these are for screen readers
    if (text.data.includes("…") && !text.parentElement.closest(".id")) report("abbreviated", text.data);
    range.selectNodeContents(text);
    for (const line of range.getClientRects()) {
      if (line.width > 0) lines.push({line, text, scroller: checkBounds(line, text)});
    }
  }
  lines.sort((a, b) => a.line.top - b.line.top);
  lines.forEach((a, i) => {
    for (let k = i + 1; lines[k]?.line.top < a.line.bottom; k++) {
      const b = lines[k];
      if (a.scroller === b.scroller && overlap(a.line, b.line)) report(`overlaps "${b.text.data.slice(0, 20)}"`, a.text.data);
    }
  });

  const pen = document.createElement("canvas").getContext("2d");
  for (const control of document.querySelectorAll("input[placeholder], select")) {
    const style = getComputedStyle(control), text = control.placeholder ?? control.selectedOptions[0].text;
    pen.font = style.font;
    const room = control.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight);
    if (pen.measureText(text).width > room) report("wider than its control", text);
  }
  if (document.documentElement.scrollWidth > innerWidth) report("wider than the screen", document.title);
  folded.forEach(details => details.open = false);
  return [...new Set(found)].slice(0, 12);
})()
