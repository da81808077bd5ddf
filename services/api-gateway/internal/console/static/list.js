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

  // Requests other rows when the visible ones come near an end of those that it has.
  const follow = () => {
    const spare = Math.max(0, rows.dataset.rows - Math.ceil(rows.clientHeight / height));
    const offset = Math.max(0, Math.floor(rows.scrollTop / height - spare / 2)), values = query();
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
