// Keeps the page current: its parts arrive as server-sent events from the page's own address.
{
  const offline = document.getElementById("offline");
  let source, retry;

  // An update must not close what the user has unfolded.
  const morphing = {morphStyle: "innerHTML", callbacks: {beforeAttributeUpdated: name => name !== "open"}};

  // An event has the name of the element whose content it carries.
  const update = event => {
    dispatchEvent(new Event("live:updating"));
    Idiomorph.morph(document.getElementById(event.type), event.data, morphing);
    offline.hidden = true;
    showTimes();
    dispatchEvent(new Event("live:updated"));
  };

  const fail = () => {
    // The browser reconnects by itself, except after an error status, such as a proxy's while the node restarts.
    if (source.readyState === EventSource.CLOSED) retry = setTimeout(connect, 5000);
    if (!offline.hidden) return;
    offline.querySelector("time").dateTime = new Date().toISOString();
    showTimes();
    offline.hidden = false;
  };

  const disconnect = () => {
    clearTimeout(retry);
    source?.close();
  };

  // Hidden tabs have no stream: browsers allow only six connections to a host.
  window.connect = () => {
    disconnect();
    if (document.hidden || document.querySelector("[data-still]")) return;
    source = new EventSource(location.origin + location.pathname + location.search);
    for (const part of ["view", "verdict", "outages"]) source.addEventListener(part, update);
    source.addEventListener("error", fail);
  };
  addEventListener("pageshow", () => requestAnimationFrame(() => setTimeout(connect))); // after the first paint
  addEventListener("pagehide", disconnect);
  document.addEventListener("visibilitychange", connect);

  // A double click must not add identities twice.
  const form = document.getElementById("action");
  form?.addEventListener("submit", () => form.elements.confirm?.setAttribute("disabled", ""));
  addEventListener("pageshow", () => form?.elements.confirm?.removeAttribute("disabled"));
}
