// Single sign-on, by an authorization code with PKCE (RFC 7636). The token stays in this tab.
import { button, make, put } from "./dom.js";
import { ask, signOn } from "./server.js";
import { watchStatus } from "./status.js";

const keys = { token: "martlet.token", attempt: "martlet.login", password: "martlet.password" };

/** Returns once the page may ask the server. Until then, `main` shows the ways to log in. */
export async function logIn(main) {
  const offer = await ask("login").catch(() => null);
  if (!offer?.providers?.length) return;
  try {
    await finishAttempt();
    signOn.token = sessionStorage.getItem(keys.token);
    // A refusal says why: the token may be for another audience, or have expired.
    if (signOn.token) await ask("hastatus").catch(requireNoRefusal);
  } catch (problem) {
    sessionStorage.removeItem(keys.token);
    signOn.token = null;
    await choose(main, offer, problem.message);
  }
  if (!signOn.token && !sessionStorage.getItem(keys.password)) await choose(main, offer);
  if (!signOn.token) return;
  // Elsewhere this status may come from a rule that closes the path.
  watchStatus((_, problem) => problem?.status === 401 && location.reload());
  document.querySelector("header").append(button("Log out", logOut, { class: "quiet" }));
}

function requireNoRefusal(problem) {
  if (problem.status === 401) throw problem;
}

function logOut() {
  sessionStorage.removeItem(keys.token);
  location.reload();
}

/** Returns if somebody chooses a password, for which the browser then asks. A provider's login leaves the page. */
function choose(main, { providers, password }, message) {
  const note = make("p", { role: "alert", class: "note bad", hidden: !message }, message);
  const complain = problem => Object.assign(note, { hidden: false, textContent: problem.message });
  const views = document.getElementById("views");
  views.style.visibility = "hidden";
  return new Promise(resolve => {
    const usePassword = () => {
      sessionStorage.setItem(keys.password, "chosen");
      views.style.visibility = "";
      resolve();
    };
    const buttons = providers.map(provider =>
      button(`Log in with ${provider.display_name}`, () => begin(provider).catch(complain), { class: "main" }),
    );
    const ways = make("div", { class: "row" }, buttons, password && button("Log in with a password", usePassword));
    put(main, make("div", { class: "page" }, make("h1", {}, "Log in"), note, ways));
  });
}

const urlSafe = bytes =>
  btoa(String.fromCharCode(...new Uint8Array(bytes)))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
const unguessable = () => urlSafe(crypto.getRandomValues(new Uint8Array(32)));

/** Each provider has its own, so that one cannot get the code of another (RFC 9700, 4.4.2). */
const redirectOf = name => `${location.origin}${location.pathname}?${new URLSearchParams({ provider: name })}`;

async function begin({ name, authorization_endpoint: endpoint, client_id: client, parameters }) {
  if (!isSecureContext) throw new Error("Single sign-on needs HTTPS: open this page at its address with https://.");
  if (!/^https?:/.test(endpoint ?? "")) throw new Error("The server has not reached this provider. Its log says why.");
  const attempt = { name, state: unguessable(), verifier: unguessable(), address: location.href };
  const challenge = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier));
  const fields = {
    scope: "openid",
    ...parameters,
    response_type: "code",
    client_id: client,
    redirect_uri: redirectOf(name),
    state: attempt.state,
    code_challenge: urlSafe(challenge),
    code_challenge_method: "S256",
  };
  const address = new URL(endpoint);
  for (const [key, value] of Object.entries(fields)) address.searchParams.set(key, value);
  sessionStorage.setItem(keys.attempt, JSON.stringify(attempt));
  location.assign(address);
}

/** Gets the token, if a provider has just sent the browser back, and goes on to the address at which the login began. */
async function finishAttempt() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("provider")) return;
  const attempt = JSON.parse(sessionStorage.getItem(keys.attempt));
  sessionStorage.removeItem(keys.attempt);
  history.replaceState(null, "", location.pathname);
  if (attempt?.state !== answer.get("state") || attempt?.name !== answer.get("provider")) {
    throw new Error("This login was not begun in this tab. Log in again.");
  }
  if (answer.has("error"))
    throw new Error(`The provider refuses: ${answer.get("error_description") ?? answer.get("error")}`);
  const body = { code: answer.get("code"), code_verifier: attempt.verifier, redirect_uri: redirectOf(attempt.name) };
  const { token } = await ask(`login/${encodeURIComponent(attempt.name)}`, { method: "POST", body });
  sessionStorage.setItem(keys.token, token);
  history.replaceState(null, "", attempt.address);
  // The page takes its database from the address when it is loaded.
  location.reload();
  await new Promise(() => {});
}
