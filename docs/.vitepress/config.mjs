// The documentation as a site with a search, made by scripts/site. It puts all pages into one folder, and the project's README.md is the first.

const page = (text, link) => ({ text, link });

export default {
  title: 'Whatnot',
  description: 'Locks, leader election, configuration and watches for Java programs, replicated by Raft',
  cleanUrls: false, // links end in .html, so that a plain web server finds the pages
  lastUpdated: false,
  ignoreDeadLinks: 'localhostLinks', // any other dead link fails the build
  themeConfig: {
    search: { provider: 'local' },
    outline: [2, 3],
    sidebar: [
      { text: 'Write an application', items: [
        page('Tutorial', '/tutorial'), page('How Whatnot works', '/overview'), page('Java guide', '/java'), page('Spring', '/spring'), page('Caching', '/caching'),
        page('Deploying your service', '/elastic'), page('When something is wrong', '/troubleshooting'), page('Coming from another system', '/coming-from') ] },
      { text: 'Run servers', items: [
        page('Running servers', '/operations'), page('Command line', '/cli'), page('Monitoring', '/monitoring'), page('Security', '/security'), page("etcd's clients", '/etcd'),
        page('Nodes with folders', '/embedded'), page('Versions and upgrades', '/compatibility'), page('Changelog', '/CHANGELOG'), page('Performance', '/performance') ] },
      { text: 'The exact rules', items: [
        page('Guarantees', '/guarantees'), page('The rules', '/semantics'), page('Elastic clusters', '/elastic-rules'), page('Caching', '/cache-rules'), page('Hibernate', '/hibernate'), page('Artifacts', '/artifacts'), page('Limits', '/limits'),
        page('Errors', '/errors'), page('Glossary', '/glossary') ] },
      { text: 'Change Whatnot', items: [
        page('Contributing', '/contributing'), page('Architecture', '/architecture'), page('Decisions', '/decisions'), page('Tests', '/testing') ] },
    ],
  },
};
