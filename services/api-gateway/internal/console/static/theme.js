// Applies the chosen theme before the first paint. Without a choice, it is the system's.
{
  const root = document.documentElement, system = matchMedia("(prefers-color-scheme: dark)");
  const preferred = () => system.matches ? "dark" : "light";
  const apply = () => {
    root.dataset.theme = localStorage.getItem("theme") ?? preferred();
    dispatchEvent(new Event("theme"));
  };
  apply();
  system.addEventListener("change", apply);
  addEventListener("click", event => {
    if (!event.target.closest("#theme")) return;
    const next = root.dataset.theme === "dark" ? "light" : "dark";
    if (next === preferred()) localStorage.removeItem("theme");
    else localStorage.setItem("theme", next);
    apply();
  });
}
