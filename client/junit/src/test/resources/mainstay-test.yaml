node.id: from-the-file
