import { BUG_CATALOGUES } from '../../systems/bugs.js';

/** The bugs of each system by its name; loading a plug-in adds its systems. */
export const bugCatalogues = new Map(BUG_CATALOGUES.map((catalogue) => [catalogue.name, catalogue]));
