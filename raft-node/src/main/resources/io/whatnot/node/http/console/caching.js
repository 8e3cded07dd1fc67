import { html } from './ui.js';

const TAGS = {
  CACHING_CACHED: { text: 'cached', className: 'tag accent', title: 'Its client keeps it between uses, and gives it up when another owner needs it' },
  CACHING_RECALLED: { text: 'recalled', className: 'tag warn', title: 'Another owner needs this cached lease, and its client has not responded yet' },
};

/**
 * The tag of a cached lease; nothing for another lease or a request.
 *
 * @param {{ lock: import('./queues.js').Lock }} props
 */
export const Caching = ({ lock }) => {
  const tag = lock.caching && TAGS[lock.caching];
  return tag && html`<span class=${tag.className} title=${tag.title}>${tag.text}</span>`;
};
