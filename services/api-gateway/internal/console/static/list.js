// Filters, sorts and scrolls the identities. Each changes the address, whose stream has the rows.
{
  const filter = document.getElementById("filter"), rows = document.getElementById("rows");
  const height = Number(rows.dataset.height);
  const query = () => new URLSearchParams(location.search);
  let timer;

  const soon = action => {
    clearTimeout(timer);
    timer = setTimeout(action, 40);
  };

  const show = values => {
    const url = new URL(location);
    url.search = new URLSearchParams([...values].filter(([name, value]) => value && !(name === "offset" && value === "0")));
    history.replaceState(null, "", url);
    connect();
  };

  const restart = () => soon(() => {
    rows.scrollTop = 0;
    show(new FormData(filter));
  });
  filter.addEventListener("input", restart);
  filter.addEventListener("submit", event => event.preventDefault());
  rows.addEventListener("click", event => {
    const link = event.target.closest("th a");
    if (!link || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    filter.elements.sort.value = new URL(link.href).searchParams.get("sort");
    restart();
  });

  // Rows with long texts are higher than their place in a spacer. So positions are taken from the rows themselves.
  const top = element => element.getBoundingClientRect().top - rows.getBoundingClientRect().top;
  const firstVisibleRow = () => [...rows.querySelectorAll("tbody [aria-rowindex]")]
    .find(row => top(row) + row.offsetHeight > 0 && top(row) < rows.clientHeight);

  // Returns how many rows are above the visible part, whether they are real or in a spacer.
  const rowsAbove = () => {
    const below = top(document.getElementById("below")), row = firstVisibleRow();
    if (below <= 0) return Number(rows.dataset.offset) + Number(rows.dataset.rows) - below / height;
    return row && top(row) <= 0 ? row.ariaRowIndex - 2 : rows.scrollTop / height;
  };

  // An update keeps the first visible row where it is, although the rows above it change their height.
  let anchor;
  addEventListener("live:updating", () => {
    const row = firstVisibleRow();
    anchor = row && {index: row.ariaRowIndex, top: top(row)};
  });
  addEventListener("live:updated", () => {
    const row = anchor && rows.querySelector(`[aria-rowindex="${anchor.index}"]`);
    if (row && top(row) !== anchor.top) rows.scrollTop += top(row) - anchor.top;
  });

  // Requests other rows when the visible ones come near an end of those that it has.
  const follow = () => {
    const spare = Math.max(0, rows.dataset.rows - Math.ceil(rows.clientHeight / height));
    const offset = Math.max(0, Math.floor(rowsAbove() - spare / 2)), values = query();
    const present = Number(values.get("offset"));
    if (offset === present || offset > 0 && Math.abs(offset - present) < spare / 4) return;
    values.set("offset", offset);
    show(values);
  };
  let opened = rows.scrollTop = rows.dataset.offset * height, scrolling;
  rows.addEventListener("scroll", () => {
    if (rows.scrollTop === opened) return; // a shared address stays as it is
    opened = null;
    scrolling ??= setTimeout(() => {
      scrolling = null;
      follow();
    }, 100);
  });
}
