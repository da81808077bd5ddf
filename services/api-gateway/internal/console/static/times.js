// Shows times in the user's zone, and counts down by the node's clock.
{
  const skew = document.documentElement.dataset.now - (performance.timeOrigin + performance.getEntriesByType("navigation")[0].responseStart);
  const format = options => new Intl.DateTimeFormat(undefined, {hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short", ...options});
  const today = format({second: "2-digit"}), thisYear = format({month: "short", day: "numeric"});
  const full = format({year: "numeric", month: "short", day: "numeric"});

  const absolute = (at, now) =>
    (at.toDateString() === now.toDateString() ? today : Math.abs(at - now) < 180 * 864e5 ? thisYear : full).format(at);

  const relative = (at, now) => {
    const s = Math.round(Math.abs(at - now) / 1000), m = Math.floor(s / 60), h = Math.floor(m / 60), d = Math.floor(h / 24);
    const text = d ? `${d} d ${h % 24} h` : h ? `${h} h ${m % 60} min` : m ? `${m} min ${s % 60} s` : `${s} s`;
    return s === 0 ? "now" : at > now ? `in ${text}` : `${text} ago`;
  };

  window.showTimes = (selector = "time[datetime]") => {
    const now = new Date(Date.now() + skew);
    for (const element of document.querySelectorAll(selector)) {
      const at = new Date(element.dateTime), text = (element.matches(".relative") ? relative : absolute)(at, now);
      if (element.textContent !== text) element.textContent = text;
    }
  };
  showTimes();
  setInterval(showTimes, 1000, "time.relative");
  addEventListener("mouseover", ({target}) => {
    if (target.dateTime) target.title = full.format(new Date(target.dateTime));
  });
}
