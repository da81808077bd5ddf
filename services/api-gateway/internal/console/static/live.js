// Keeps the page current: htmx receives its parts as server-sent events from the page's own address.
{
  const offline = document.getElementById("offline");
  let stream, source;
  htmx.createEventSource = url => source = new EventSource(url);

  const disconnect = () => {
    source?.close();
    stream?.removeAttribute("sse-connect"); // or a pending retry would connect it again
    stream?.remove();
  };

  // Hidden tabs have no stream: browsers allow only six connections to a host.
  window.connect = () => {
    disconnect();
    if (document.hidden || document.querySelector("[data-still]")) return;
    stream = document.getElementById("stream").content.firstElementChild.cloneNode(true);
    stream.setAttribute("sse-connect", location.origin + location.pathname + location.search);
    document.body.append(stream);
    htmx.process(stream);
  };
  addEventListener("pageshow", () => requestAnimationFrame(() => setTimeout(connect))); // after the first paint
  addEventListener("pagehide", disconnect);
  document.addEventListener("visibilitychange", connect);

  // An update must not close what the user has unfolded.
  Idiomorph.defaults.callbacks.beforeAttributeUpdated = name => name !== "open";

  addEventListener("htmx:sseMessage", () => {
    offline.hidden = true;
    showTimes();
  });
  addEventListener("htmx:sseError", () => {
    if (!offline.hidden) return;
    offline.querySelector("time").dateTime = new Date().toISOString();
    showTimes();
    offline.hidden = false;
  });

  // A double click must not add identities twice.
  const form = document.getElementById("action");
  form?.addEventListener("submit", () => form.elements.confirm?.setAttribute("disabled", ""));
  addEventListener("pageshow", () => form?.elements.confirm?.removeAttribute("disabled"));
}
