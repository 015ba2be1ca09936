/** What `init` needs to know about applications. */
export { applicationDraft } from '../draft.js';
export { OPENAPI_OPTIONS, refuseOpenApiFlags } from '../openapi/options.js';

/** The reader of OpenAPI documents is large, so only `init app --openapi` waits for it. */
export async function loadOpenApiDraft() {
  const { draftFromDocument } = await import('../openapi/command.js');
  return draftFromDocument;
}
