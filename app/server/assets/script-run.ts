/** A run's page: commands can be copied, and a run in progress is followed. */
export const SCRIPT_RUN = String.raw`
const showCopy = (root) => {
  if (!navigator.clipboard) return;
  for (const button of root.querySelectorAll('.copy')) {
    button.hidden = false;
    button.addEventListener('click', async () => {
      await navigator.clipboard.writeText(button.parentElement.querySelector('code').textContent);
      button.textContent = 'Copied';
    });
  }
};
showCopy(document);

const live = document.getElementById('live');
if (live) {
  let events, ended = false;
  const follow = () => {
    events = new EventSource(live.dataset.events);
    events.addEventListener('state', ({ data }) => {
      live.innerHTML = JSON.parse(data);
      showCopy(live);
    });
    events.addEventListener('end', () => {
      ended = true;
      events.close();
    });
  };
  follow();
  // A browser has few connections to a server: pages that nobody sees give theirs back.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) events.close();
    else if (!ended) follow();
  });
}
`;
