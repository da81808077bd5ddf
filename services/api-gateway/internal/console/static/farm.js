// Filters the farm while the user types. That changes the address, whose stream has the rows.
{
  const filter = document.getElementById("filter");
  let timer;
  filter.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      history.replaceState(null, "", "?" + new URLSearchParams(new FormData(filter)));
      connect();
    }, 150);
  });
}
