// Filters a list while the user types. That changes the address, whose stream has the rows.
{
  const filter = document.getElementById("filter");
  let timer;
  filter.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      const url = new URL(location);
      url.search = new URLSearchParams([...new FormData(filter)].filter(([, value]) => value));
      history.replaceState(null, "", url);
      window.connect();
    }, 40);
  });
}
