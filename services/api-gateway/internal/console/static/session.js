// Actions need the session's key beside its cookie. A browser sends a cookie to every port of a host, but it keeps
// the storage of each port apart. The reply to a sign-in has the key in the fragment of its address.
{
  const prefix = "#session-key=";
  if (location.hash.startsWith(prefix)) {
    localStorage.setItem("session-key", location.hash.slice(prefix.length));
    history.replaceState(null, "", location.pathname + location.search);
  }
  const key = localStorage.getItem("session-key");
  const field = document.querySelector("#credential:not([data-refused])");
  if (key && field) {
    field.type = "hidden"; // a password manager would offer to save it
    field.value = key;
    field.parentElement.hidden = true;
  }
}
