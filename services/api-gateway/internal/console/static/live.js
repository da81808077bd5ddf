// Keeps the page current: its parts arrive as server-sent events from the page's own address.
{
  const offline = document.getElementById("offline"), expired = document.getElementById("expired");
  // In milliseconds: how late the node may be before the page warns, and before it gives up a connection.
  const grace = 5000, patience = 30000;
  let source, retry, watchdog, heard = new Date();

  // An update must not close what the user has unfolded.
  const morphing = {morphStyle: "innerHTML", callbacks: {beforeAttributeUpdated: name => name !== "open"}};

  // An event has the name of the element whose content it carries.
  const update = event => {
    dispatchEvent(new Event("live:updating"));
    Idiomorph.morph(document.getElementById(event.type), event.data, morphing);
    showTimes();
    dispatchEvent(new Event("live:updated"));
  };

  const warn = () => {
    if (!expired.hidden) return;
    offline.querySelector("time").dateTime = heard.toISOString();
    showTimes();
    offline.hidden = false;
  };

  const reconnectIn = delay => {
    clearTimeout(retry);
    retry = setTimeout(connect, delay);
  };

  // A node that hangs closes no connection. So each round of events ends with the pause until the next one.
  const alive = event => {
    const pause = Number(event.data);
    heard = new Date();
    offline.hidden = expired.hidden = true;
    clearTimeout(watchdog);
    watchdog = setTimeout(warn, pause + grace);
    reconnectIn(pause + patience);
  };

  // A stream does not tell why it has failed, but another request does.
  const fail = async () => {
    // The browser reconnects by itself, except after an error status, such as a proxy's while the node restarts.
    if (source.readyState === EventSource.CLOSED) reconnectIn(grace);
    const reply = await fetch(location.href, {method: "HEAD"}).catch(warn);
    if (reply?.status !== 401) return;
    offline.hidden = true;
    expired.hidden = false;
  };

  const disconnect = () => {
    clearTimeout(retry);
    source?.close();
  };

  // Hidden tabs have no stream: browsers allow only six connections to a host.
  window.connect = () => {
    disconnect();
    if (document.hidden || document.querySelector("[data-still]")) {
      clearTimeout(watchdog);
      watchdog = null;
      return;
    }
    source = new EventSource(location.origin + location.pathname + location.search);
    for (const part of ["view", "verdict", "outages"]) source.addEventListener(part, update);
    source.addEventListener("alive", alive);
    source.addEventListener("error", fail);
    watchdog ??= setTimeout(warn, grace);
    reconnectIn(patience);
  };
  addEventListener("pageshow", () => requestAnimationFrame(() => setTimeout(connect))); // after the first paint
  addEventListener("pagehide", disconnect);
  document.addEventListener("visibilitychange", connect);

  // A double click must not add identities twice.
  const form = document.getElementById("action");
  // Back and Reload must not submit a form again. They open it for the same object.
  if (form?.dataset.address) history.replaceState(null, "", form.dataset.address);
  form?.addEventListener("submit", () => form.elements.confirm?.setAttribute("disabled", ""));
  addEventListener("pageshow", () => form?.elements.confirm?.removeAttribute("disabled"));
}
